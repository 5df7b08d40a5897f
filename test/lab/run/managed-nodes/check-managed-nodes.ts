import assert from 'node:assert/strict';
import type { RunEvent } from '../../../../src/model/events/events.ts';
import { assertRunPassed } from '../assert-run-passed.ts';
import { chaosRun, onlyReport, type ChaosRunResult } from '../chaos-run.ts';

/** Declares the tests of managed-nodes.yml, which must pass with every driver. */
export function checkManagedNodes(...args: readonly string[]): void {
  let run: ChaosRunResult;
  let events: readonly RunEvent[];

  const getLog = (path: string): readonly string[] => (run.serviceLogs[path] ?? '').trim().split('\n');
  const listTimes = (
    type: 'service-restarted' | 'service-exited' | 'program-exited',
    node: string,
  ): readonly number[] => events.flatMap((event) => (event.type === type && event.node === node ? event.t : []));
  const getFault = (step: string, edge: 'on' | 'off'): { readonly from: number; readonly to: number } => {
    const found = events.find((event) => event.type === 'node-fault' && event.step === step && event.edge === edge);
    assert.ok(found?.type === 'node-fault', `${step} ${edge}`);
    return found;
  };
  const countRestartsDuring = (node: string, step: string): number =>
    listTimes('service-restarted', node).filter((t) => t > getFault(step, 'on').from && t < getFault(step, 'off').from)
      .length;

  before(async () => {
    run = await chaosRun('test/lab/run/managed-nodes/managed-nodes.yml', ...args);
    events = (run.logs[0] ?? '').split('\n').flatMap((line) => (line === '' ? [] : (JSON.parse(line) as RunEvent)));
  });

  it('passes, and a link fault hits the traffic to a name', () => {
    assertRunPassed(onlyReport(run), run);
    assert.ok(getLog('b/cmd.log').some((line) => line.startsWith('no answer yet')));
  });

  it('sets addresses and names before every start, and leaves no old process', () => {
    // The first start, and one for each of the five faults.
    const line = 'start self=10.200.1.1 peer=10.200.1.3 on=10.200.1.1/24 old=0';
    assert.deepEqual(getLog('a/cmd.log'), Array<string>(6).fill(line));
  });

  it("starts a node's command again after a power failure, with its link's addresses", () => {
    const log = getLog('b/cmd.log');
    assert.equal(log.filter((line) => line.includes('10.200.1.2/24 fd00::2/64')).length, 2, log.join('\n'));
    assert.equal(log.filter((line) => /^10\.200\.1\.1 +a$/u.test(line)).length, 2);
  });

  it("prefers the lab's own /etc/hosts, and does not restart after a success with on-failure", () => {
    assert.match(getLog('job/cmd.log').join('\n'), /^192\.0\.2\.9 +web$/u);
  });

  it('restarts a command and a daemon after a kill that leaves the restart to the policy', () => {
    assert.equal(countRestartsDuring('a', 'left'), 1);
    assert.equal(countRestartsDuring('a', 'rebooted'), 1);
    assert.equal(countRestartsDuring('web', 'daemon'), 1);
    assert.deepEqual([...listTimes('program-exited', 'a'), ...listTimes('program-exited', 'web')], []);
  });

  // The long steps of the timeline are for containers, and would hide a slow restart.
  if (!args.includes('containerlab'))
    it('restarts a killed program within a second', () => {
      for (const [node, step] of [
        ['a', 'left'],
        ['a', 'rebooted'],
        ['web', 'daemon'],
      ]) {
        const killedNs = getFault(step, 'on').from;
        const delayNs = listTimes('service-restarted', node).find((t) => t > killedNs) - killedNs;
        assert.ok(delayNs >= 100e6 && delayNs < 1e9, `${step}: ${delayNs} ns`);
      }
    });

  it('does not restart during kill, restart, node-stop and node-pause', () => {
    assert.equal(listTimes('service-restarted', 'a').length, 2);
    assert.deepEqual(listTimes('service-restarted', 'b'), []);
    const [paused, resumed] = [getFault('paused', 'on').to, getFault('paused', 'off').from];
    assert.deepEqual(
      listTimes('service-restarted', 'loop').filter((t) => t > paused && t < resumed),
      [],
    );
  });

  it('backs off in a crash loop, logs every crash and reports the loop once', () => {
    const delays = events.flatMap((each) =>
      each.type === 'service-restarted' && each.node === 'loop' ? each.delayMs : [],
    );
    // If the pause freezes a start of the program, that start lasts for over 10 s. The back-off then begins again, as in Docker.
    const resumedNs = getFault('paused', 'off').from;
    const firstAfterPause = listTimes('service-restarted', 'loop').findIndex((t) => t >= resumedNs);
    const resetIndex = delays[firstAfterPause] === 100 ? firstAfterPause : 0;
    const expected = delays.map((_, i) => 100 * 2 ** (i < resetIndex ? i : i - resetIndex));
    assert.deepEqual(delays, expected);
    assert.ok(delays.includes(1600), `too few restarts: ${delays.join()}\n${run.output}`);
    assert.equal(listTimes('program-exited', 'loop').length, listTimes('service-exited', 'loop').length);
    assert.equal(events.filter((each) => each.type === 'notice' && each.message.includes('crash loop')).length, 1);
  });
}

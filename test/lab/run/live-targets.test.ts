import assert from 'node:assert/strict';
import type { RunEvent } from '../../../src/model/events/events.ts';
import { chaosRun, onlyReport } from './chaos-run.ts';

const SCENARIO = 'test/lab/run/scenarios/live-targets.yml';
const WARP = ['--kernel', 'embedded', '--clock', 'warp'];

describe('targets that are resolved during the run', function () {
  this.timeout(600_000);
  let events: readonly RunEvent[] = [];
  let report: ReturnType<typeof onlyReport>;

  before(async () => {
    const run = await chaosRun(SCENARIO, ...WARP);
    report = onlyReport(run);
    const lines = (run.logs[0] ?? '').trimEnd().split('\n');
    events = lines.map((line) => JSON.parse(line) as RunEvent);
  });

  function describeTarget(step: string): string {
    const found = events.find((event) => event.type === 'target' && event.step === step);
    assert.ok(found?.type === 'target', `${step} has no target event`);
    const links = new Set(found.directions.map(({ link }) => link));
    return `${found.by} is ${found.names.join(' ')}: ${[...links].join(' ')}`;
  }

  it("use the signal's value at the time of injection", () => {
    assert.equal(describeTarget('master'), 'end: gw.master is r1: to-r1');
    assert.equal(describeTarget('next'), 'end: gw.master is r2: to-r2');
  });

  it('receive the fault, so the master steps down shortly after', () => {
    const start = events.find((e) => e.type === 'edge' && e.step === 'next' && e.edge === 'on');
    assert.ok(start?.type === 'edge');
    const lost = events.find(
      (e) => e.type === 'signal' && e.signal === 'gw.master' && e.value === 'none' && e.t >= start.t,
    );
    assert.ok(lost !== undefined && lost.t - start.t < 100e6);
    const activeEvents = events.filter((e) => e.type === 'in-force' && e.step === 'next');
    assert.deepEqual([...new Set(activeEvents.map((e) => (e.type === 'in-force' ? e.link : '')))], ['to-r2']);
  });

  it('are skipped when they match nothing, which makes the run inconclusive with a reason', () => {
    assert.ok(!events.some((e) => e.type === 'edge' && e.step === 'no-master'));
    assert.equal(report.verdict.outcome, 'inconclusive');
    const reason = /'no-master' was not injected: gw.master was none, which does not name a target in the lab/;
    assert.match(report.verdict.reason, reason);
  });

  it('appear in the report with their resolved names', () => {
    const target = (step: string): string | undefined => report.faults.find((fault) => fault.step === step)?.target;
    assert.match(target('master') ?? '', /to-r1/);
    assert.match(target('next') ?? '', /to-r2/);
    assert.match(describeTarget('any[1]'), /^link: pick 1 of 2 is (to-r[12]): \1$/);
  });
});

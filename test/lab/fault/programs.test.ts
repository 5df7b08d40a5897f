import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RunEvents } from './run-events.ts';

function getExits(run: RunEvents) {
  return run.events.filter((event) => event.type === 'program-exited');
}

describe('a killed program', function () {
  this.timeout(600_000);
  let run: RunEvents;
  const getStartLines = (log: string) => (run.logs.get(log) ?? '').match(/^(?:started|wrapper).*/gm);

  before(() => {
    run = new RunEvents('programs.yml');
  });

  it('does not count as a crash', () => {
    assert.equal(run.exitCode, 0, run.output);
    run.assertCompleted();
    // An action kills zebra. It is not a fault, so this is the only exit that chaos reports.
    assert.deepEqual(
      getExits(run).map(({ program }) => program),
      ['zebra'],
    );
  });

  it('restarts as its service, with the same user, groups, environment and log', () => {
    const line = 'started main uid=65534 groups=65534 4 7 in /';
    assert.deepEqual(getStartLines('main/cmd'), [line, line, line]);
  });

  it('restarts with the wrapper that exited with it', () => {
    const lines = ['wrapper', 'started wrapped uid=0 groups=0 in /'];
    assert.deepEqual(getStartLines('wrapped/cmd'), [...lines, ...lines]);
  });

  it('does not duplicate the other programs of its wrapper', () => {
    assert.equal(run.actionOutput('count-siblings'), '1\n');
  });

  it('restarts with an empty last argument, and still ignores SIGHUP', () => {
    // SIGHUP is the lowest bit of the SigIgn mask, so the last hex digit must be odd.
    assert.match(run.actionOutput('empty-argument'), /^\/bin\/sh,\/worker\.sh,,SigIgn:\s+\w+[13579bdf]\n$/);
  });

  it('restarts in the background with its user, directory and output', () => {
    assert.equal(run.actionOutput('read-output-file'), 'started file uid=65534 groups=1 7 in /var\n'.repeat(2));
    // The third start is the reboot.
    assert.deepEqual(getStartLines('background/exec'), Array(3).fill('started captured uid=0 groups=0 in /'));
  });

  it('restarts with its original command after it has changed its title', () => {
    assert.deepEqual([run.actionOutput('titled-ping'), run.actionOutput('detached-ping')], ['PONG\n', 'PONG\n']);
  });

  it('gets the configuration that was saved during the run', () => {
    assert.match(run.actionOutput('show-config'), /^router bgp 64999$/m);
  });

  it('can have a skewed clock after a change of user', () => {
    const times = (run.logs.get('main/cmd') ?? '').match(/(?<=^time=)\d+$/gm).map(Number);
    const hours = times.map((time) => Math.round((time - times[0]) / 3600));
    assert.deepEqual([Math.max(...hours), hours.at(-1)], [100, 0]);
  });
});

describe('a killed program that chaos cannot restore', function () {
  this.timeout(600_000);
  let directory: string;
  let run: RunEvents;
  const notUndone = () => run.events.flatMap((event) => (event.type === 'not-undone' ? event.what : [])).join('\n');

  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    const lab = join(directory, 'lab.clab.yml');
    const exec = [`bash -c 'exec -a "worker: idle" sleep 600 >/dev/null 2>&1 &'`];
    const linux = { kind: 'linux', image: 'chaos/linux' };
    const nodes = {
      a: { ...linux, exec },
      supervised: {
        ...linux,
        cmd: `sh -c 'while :; do sleep 600; timeout 3 tail -f /dev/null; done'`,
      },
      confined: {
        ...linux,
        exec: [`sh -c 'nice -n 7 setpriv --bounding-set -net_raw --no-new-privs sleep 600 &'`],
      },
      nested: { ...linux, exec: [`sh -c 'unshare --net sleep 600 &'`] },
    };
    writeFileSync(lab, JSON.stringify({ name: 'title', topology: { nodes } }));
    const timeline = Object.keys(nodes).map((node, index) => ({
      id: `kill-${node}`,
      at: `${1 + 8 * index}s`,
      for: '1s',
      kill: { node, process: 'sleep' },
    }));
    run = new RunEvents({ name: 'title', lab, timeline, recovery: '1s' });
  });

  after(() => {
    rmSync(directory, { recursive: true, force: true });
  });

  it('is reported if its supervisor has started a second copy', () => {
    assert.match(notUndone(), /supervised: sleep runs 2 times/);
  });

  it('is reported if it has regained privileges', () => {
    assert.match(
      notUndone(),
      /confined: sleep was restarted with capability bounding set .*, no_new_privs 0 instead of 1, nice value/,
    );
  });

  it('is reported if it runs in a nested network namespace', () => {
    assert.match(JSON.stringify(run.events), /nested: process 'sleep' runs in a nested network/);
  });

  it('makes the run inconclusive if its command is unknown', () => {
    assert.equal(run.exitCode, 2, run.output);
    assert.match(run.output.replaceAll(/\s+/g, ' '), /cannot restart sleep: its original command is unknown/);
    assert.ok(run.events.every(({ type }) => type !== 'not-back'));
  });
});

describe('programs that exit by themselves', function () {
  this.timeout(600_000);
  let run: RunEvents;
  /** Returns the exits in a node as [program, signal or exit code, last output]. */
  const getNodeExits = (node: string) =>
    getExits(run)
      .filter((exit) => exit.node === node)
      .map(({ program, code, signal, output }) => [program, signal ?? code, output]);

  before(() => {
    run = new RunEvents('crashes.yml');
  });

  it('fail the run, and the report names them with their last output', () => {
    assert.equal(run.exitCode, 1, run.output);
    const output = run.output.replaceAll(/\s+/g, ' ');
    assert.match(output, /command: cmd exited with code 3\. Last output: no database/);
    assert.match(output, /restarted: cmd exited with code 4\. Last output: stale lock/);
    assert.match(output, /allowed by may-exit: at [\d.]+ s, allowed: cmd exited with code 5/);
  });

  it('include a crash in the handler of the SIGTERM that a fault has sent', () => {
    assert.deepEqual(
      getNodeExits('shutdown').map(([program, status]) => [program, status]),
      [['cmd', 'SIGSEGV']],
    );
  });

  it('include a background program whose shell has run exec', () => {
    assert.deepEqual(getNodeExits('replaced').at(-1)?.[2], ['lost my peer']);
  });

  it('are only a notice if the exit code is 0', () => {
    assert.deepEqual(getNodeExits('finished'), []);
    const notice = run.events.find((event) => event.type === 'notice' && event.node === 'finished');
    assert.equal(notice?.message, 'cmd exited with code 0. Last output: all done');
  });

  it('are reported if they ran in the background or under a supervisor', () => {
    assert.deepEqual(getNodeExits('background'), [['sh', 6, ['lost my peer']]]);
    assert.deepEqual(
      getNodeExits('supervisor').map(([program, status]) => [program, status]),
      [['bash', 'SIGSEGV']],
    );
  });

  it('do not include the processes of a timed-out command, which all end', () => {
    assert.doesNotMatch(run.actionOutput('list-tmp'), /late/);
    assert.deepEqual(getNodeExits('client'), []);
  });
});

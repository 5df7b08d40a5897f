import assert from 'node:assert/strict';
import { RunEvents } from '../run-events.ts';

describe('a restart', function () {
  this.timeout(600_000);
  let run: RunEvents;
  /** Returns the seconds for which a server was down after each SIGTERM, according to its own log. */
  const getDowntimes = (node: string) =>
    [...run.logs.get(`${node}/cmd`).matchAll(/^down (\S+)\nup (\S+)$/gm)].map(([, down, up]) =>
      Number((up - down).toFixed(1)),
    );

  before(() => {
    run = new RunEvents('brief/restarts.yml');
    assert.equal(run.exitCode, 0, run.output);
    run.assertCompleted();
  });

  it('keeps the program down for its downtime, despite a restart policy', () => {
    assert.deepEqual(getDowntimes('twin'), [3, 1, 1]);
    assert.deepEqual(getDowntimes('web').slice(0, 2), [0, 3]);
  });

  it('counts the downtime from the end of a slow shutdown', () => {
    assert.deepEqual(getDowntimes('slow-stop'), [0, 3, 1]);
  });

  it('ends a step without a duration when the program has exited, and has started again', () => {
    const lengths = ['deploy', 'retire', 'crash'].map((id) => {
      const [start, end] = ['start', 'end'].map((edge) =>
        run.events.find((event) => event.type === 'edge' && event.step === id && event.edge === edge),
      );
      return Math.round((end.t - start.t) / 1e9);
    });
    assert.deepEqual(lengths, [3, 2, 0]);
  });

  it('ends the downtime when a guard ends the step', () => {
    const downtime = getDowntimes('web')[2];
    assert.ok(downtime >= 1 && downtime < 4, String(downtime));
  });
});

describe('a random fault', function () {
  this.timeout(600_000);

  it('makes the run inconclusive only if it is a burst loss that hit no packet', () => {
    const run = new RunEvents('brief/random.yml');
    assert.equal(run.exitCode, 2, run.output);
    assert.deepEqual(
      run.faultProblems.map((text) => text.replace(/^the burst loss of step '(\w+)'.* hit no packet$/, '$1')),
      ['burst', 'gemodel', 'state'],
    );
  });
});

describe('a background program that fails early', function () {
  this.timeout(600_000);
  let run: RunEvents;
  const listExits = (isWanted) =>
    run.events
      .filter((event) => event.type === 'program-exited' && isWanted(event.t))
      .sort((a, b) => a.code - b.code)
      .map(({ node, code, output }) => `${node} ${code}: ${output?.at(-1)}`);

  before(() => {
    run = new RunEvents('brief/startup.yml');
  });

  it('is a crash while the lab starts, unless it is a helper or is retried', () => {
    assert.deepEqual(
      listExits((t) => t <= 0),
      ['brief', 'late', 'nohup', 'setsid', 'loop', 'command', 'daemon'].map(
        (node, i) => `${node} ${i + 3}: error ${i + 3}`,
      ),
    );
    assert.deepEqual(
      run.events.filter(({ type, harmless }) => type === 'notice' && harmless === false),
      [],
    );
  });

  it('is a crash after a boot, an action or an exec fault, also next to a built-in daemon', () => {
    assert.deepEqual(
      listExits((t) => t > 0),
      ['rebooted 10: error 10', 'daemon 11: error 11', 'daemon 12: error 12'],
    );
    assert.equal(run.exitCode, 1, run.output);
  });
});

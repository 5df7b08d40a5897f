import assert from 'node:assert/strict';
import { RunEvents } from '../run-events.ts';

describe('programs that could escape from a node fault', () => {
  let run: RunEvents;
  before(() => {
    run = new RunEvents('escapes/escapes.yml');
    run.assertCompleted();
  });

  it('make the run inconclusive if they did escape', () => {
    const expected = {
      heap: /took more real memory than the headroom/,
      memory: /cmd on parent was restarted/,
      raised: /cmd on raiser got a higher memory limit/,
      sync: /cmd on parent was restarted/,
      never: /did not exit after SIGTERM/,
      queued: /started late/,
      config: /lost the configuration change/,
      full: /got its free space back/,
      rule: /the ip rule .* was gone/,
    };
    assert.equal(run.exitCode, 2, run.output);
    const all = run.faultProblems.join('\n');
    assert.equal(run.faultProblems.length, Object.keys(expected).length, all);
    for (const [step, reason] of Object.entries(expected)) {
      assert.match(all, new RegExp(`step '${step}' did not have its full effect: .*${reason.source}`));
    }
  });

  it('lose an inherited memory limit when the fault ends', () => {
    assert.match(run.actionOutput('limits'), /Max address space +unlimited/);
  });

  it('stay throttled after a restart, until the fault ends', () => {
    const [before, during, after] = ['before', 'during', 'after'].map((name) =>
      Number.parseInt(run.actionOutput(`ticks-${name}`)),
    );
    // The program ticks twice per second, but only once in each period of 2 s while it is throttled.
    assert.equal(during - before, 5);
    assert.ok(after - during >= 10, `${after} after ${during}`);
  });

  it('are restarted after a shutdown of 15 s, whether the step is longer or shorter', () => {
    assert.equal(run.logs.get('slow/cmd'), 'started\ndrained\nstarted\ndrained\nstarted\n');
  });

  it('are restarted if their shutdown never ends', () => {
    assert.equal(run.logs.get('stubborn/cmd'), 'started\nstarted\n');
  });
});

import assert from 'node:assert/strict';
import { evaluateRun } from '../../../../src/results/check/evaluate-run.ts';
import { healthyHostEvents, during, makeRun, S } from './make-run.ts';

/** Returns the event for the exit of `cmd` on node a. `status` is an exit code, a signal name, or null if unknown. */
function exitEvent(atS, status, overrides = {}) {
  const [code, signal] = typeof status === 'number' ? [status, null] : [null, status];
  const program = { node: 'a', program: 'cmd', role: 'service', output: ['one', 'two'] };
  return { t: atS * S, type: 'program-exited', ...program, code, signal, ...overrides };
}

/** Returns the event for a successful command of the action step `stop`. */
function actionEvent(atS, node = 'a', argv = ['pkill', 'app']) {
  const t = atS * S;
  const command = { argv, rc: 0, expected: 0, output: '' };
  return { t, type: 'act', step: 'stop', node, ...command, from: t, to: t };
}

const SERVICE = { node: 'a', service: 'cmd' };
const crashInSetup = [
  { ...SERVICE, t: -2 * S, type: 'service-exited', code: 1, signal: null, willRestart: true },
  exitEvent(-2, 1, { willRestart: true }),
];
const restartEvent = (atS) => ({ ...SERVICE, t: atS * S, type: 'service-restarted', count: 1, delayMs: 100 });

/** Evaluates a run with these extra events. The step `cut` lasts from 10 s to 20 s. */
function evaluate(extraEvents, allowedExits = undefined) {
  const { run, events } = makeRun({ more: extraEvents, steps: { cut: [10, 20] }, plan: { allowedExits } });
  return evaluateRun(run, events, healthyHostEvents);
}

describe('the check "no crashes"', () => {
  it('is absent if no program has exited', () => {
    assert.deepEqual(evaluate([]).checks, []);
  });

  it('names the program, its exit code and its last output', () => {
    const { outcome, reason } = evaluate([exitEvent(5, 3)]);
    assert.equal(outcome, 'fail');
    assert.equal(reason, 'Failed: "no crashes". At 5 s, a: cmd exited with code 3. Last output: one | two');
  });

  it('lists repeated exits of a program once, with their number', () => {
    const { checks } = evaluate([exitEvent(5, 3), exitEvent(6, 3), exitEvent(7, 4), exitEvent(8, 3)]);
    assert.equal(
      checks[0].observed,
      '3 times, first at 5 s, a: cmd exited with code 3. Last output: one | two; at 7 s, a: cmd exited with code 4. Last output: one | two',
    );
    assert.equal(
      checks[0].observedBrief,
      '3 times, first at 5 s, a: cmd exited with code 3; at 7 s, a: cmd exited with code 4',
    );
    assert.equal(checks[0].violations.length, 4);
  });

  for (const [name, events, outcome] of [
    ['a crash signal', [exitEvent(5, 'SIGSEGV')], 'fail'],
    ['a SIGKILL that no step sent', [exitEvent(5, 'SIGKILL')], 'fail'],
    ['a SIGKILL during an action on the node', [actionEvent(5), exitEvent(5.5, 'SIGKILL')], 'pass'],
    ['a SIGKILL long after an action', [actionEvent(5), exitEvent(9, 'SIGKILL')], 'fail'],
    ['a SIGKILL before an action', [exitEvent(4, 'SIGKILL'), actionEvent(5)], 'fail'],
    ['a SIGKILL during an action on another node', [actionEvent(5, 'b'), exitEvent(5, 'SIGKILL')], 'fail'],
    ['a slow shutdown of a shell after an action', [actionEvent(5), exitEvent(12, 143)], 'pass'],
    ['a SIGTERM during a read-only action', [actionEvent(5, 'a', ['ip', 'route']), exitEvent(5, 'SIGTERM')], 'fail'],
    ['a SIGTERM long after an unknown script', [actionEvent(5, 'a', ['/x.sh']), exitEvent(8, 'SIGTERM')], 'fail'],
    [
      'a slow shutdown after a kill in a shell',
      [actionEvent(5, 'a', ['sh', '-c', 'true;kill 7']), exitEvent(9, 143)],
      'pass',
    ],
    [
      'a slow shutdown after an init script',
      [actionEvent(5, 'a', ['/etc/init.d/x', 'stop']), exitEvent(9, 143)],
      'pass',
    ],
    ['a crash caused by an action', [actionEvent(5), exitEvent(5, 'SIGABRT')], 'fail'],
    ['an error caused by an action', [actionEvent(5), exitEvent(5, 1)], 'fail'],
    ['an unknown exit status', [exitEvent(5, null)], 'inconclusive'],
    ['an unknown exit status after an action', [actionEvent(5), exitEvent(5, null)], 'inconclusive'],
    ['an error before the lab was ready', [exitEvent(-0.5, 1)], 'inconclusive'],
    ['a SIGKILL before the lab was ready', [exitEvent(-0.5, 'SIGKILL')], 'inconclusive'],
    ['a crash that the policy has repaired before the lab was ready', [...crashInSetup, restartEvent(-1)], 'pass'],
    ['a program that waits for its restart when the lab is ready', [...crashInSetup, restartEvent(1)], 'inconclusive'],
    [
      'a job that has completed in its second attempt',
      [...crashInSetup, restartEvent(-1.5), { ...SERVICE, t: -S, type: 'service-exited', code: 0, signal: null }],
      'pass',
    ],
    ['a daemon that was stopped during setup', [exitEvent(-0.5, 'SIGTERM')], 'pass'],
  ]) {
    it(`returns ${outcome} for ${name}`, () => {
      assert.equal(evaluate(events).verdict.outcome, outcome);
    });
  }

  it('lists an exit that it attributes to an unknown script', () => {
    const [check] = evaluate([actionEvent(5, 'a', ['/x.sh']), exitEvent(5.5, 'SIGTERM')]).checks;
    assert.equal(check.outcome, 'pass');
    assert.match(check.notes[0], /^probably caused by step 'stop', .* cmd was terminated by SIGTERM/);
  });

  const longName = { program: 'a-long-program-', role: 'background' };
  for (const [name, rule, event, outcome] of [
    ['any status', {}, exitEvent(5, 'SIGSEGV'), 'pass'],
    ['an unknown status', {}, exitEvent(5, null), 'pass'],
    ['the given code', { code: 3 }, exitEvent(5, 3), 'pass'],
    ['the given signal', { signal: 'SIGABRT' }, exitEvent(5, 'SIGABRT'), 'pass'],
    ['an exit in the window', { during: during('cut') }, exitEvent(15, 3), 'pass'],
    ['a truncated process name', { program: 'a-long-program-name' }, exitEvent(5, 3, longName), 'pass'],
    ['another code', { code: 3 }, exitEvent(5, 4), 'fail'],
    ['a signal instead of the code', { code: 3 }, exitEvent(5, 'SIGSEGV'), 'fail'],
    ['another node', { nodes: ['b'] }, exitEvent(5, 3), 'fail'],
    ['another program', { program: 'bgpd' }, exitEvent(5, 3), 'fail'],
    ['an exit after the window', { during: during('cut') }, exitEvent(21, 3), 'fail'],
  ]) {
    it(`returns ${outcome} with may-exit for ${name}`, () => {
      const [check] = evaluate([event], [{ nodes: ['a'], program: 'cmd', ...rule }]).checks;
      assert.equal(check.outcome, outcome);
    });
  }
});

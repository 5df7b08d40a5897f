import assert from 'node:assert/strict';
import { findInterferences } from '../../../../src/results/check/validity/interference.ts';
import { evaluateRun } from '../../../../src/results/check/evaluate-run.ts';
import type { RunEvent } from '../../../../src/model/events/events.ts';
import { parseExpression } from '../../../../src/input/scenario/expression/parse.ts';
import { healthyHostEvents, makeRun, never, S } from './make-run.ts';

const guard: RunEvent = {
  t: 12 * S, type: 'guard', guard: 'storm', step: 'bursts', then: 'heal', text: 'x > 1', since: 10 * S,
}; // prettier-ignore

/** Returns the event for an action that expects exit code 0. */
function actionEvent(exitCode: number | null, problem?: string): RunEvent {
  return {
    t: S, type: 'act', step: 'promote', node: 'r1', argv: ['promote'], rc: exitCode, expected: 0,
    output: 'one\nnot allowed\n', from: S, to: S, ...(problem !== undefined && { problem }),
  };
} // prettier-ignore

const describeInterferences = (run, events) => findInterferences(run, events).map(({ text }) => text);

describe('findInterferences', () => {
  it('reports a guard that no check reads', () => {
    const { run } = makeRun({});
    assert.deepEqual(describeInterferences(run, [guard]), [
      "guard 'storm' ended step 'bursts' at 12 s, because its condition was met: x > 1",
    ]);
  });

  it('ignores a guard that a check reads', () => {
    const { run } = makeRun({ checks: [never('guard.storm')] });
    assert.deepEqual(describeInterferences(run, [guard]), []);
  });

  it('reports a failed action with its last output line', () => {
    const { run } = makeRun({});
    assert.deepEqual(describeInterferences(run, [actionEvent(0)]), []);
    assert.deepEqual(describeInterferences(run, [actionEvent(2)]), [
      "action 'promote' on r1: exit code 2 (expected 0): not allowed",
    ]);
    assert.match(
      describeInterferences(run, [actionEvent(null, "x: 'x' was not found")]).join(),
      /on r1: 'x' was not found/,
    );
    assert.deepEqual(describeInterferences(run, [actionEvent(null, 'ended by SIGKILL')]), [
      "action 'promote' on r1: ended by SIGKILL (last output: not allowed)",
    ]);
  });
});

describe('a guard whose condition was always unknown', () => {
  const condition = { text: 'web.latency > 1s', expression: parseExpression('web.latency > 1s') };
  const plannedGuard = { name: 'slow', conditions: [condition], holdNs: 0, then: 'heal' };
  /** Returns the outcome and reason of a run in which `web.latency` has these [second, value] pairs. */
  const evaluate = (latency, stepOverrides = { guard: plannedGuard }) => {
    const { run, events } = makeRun({
      signals: { 'web.latency': latency, 'web.problem': [[0, 'refused']] },
      steps: { cut: [10, 20] },
    });
    const step = { id: 'cut', faults: [], active: [], describe: '', ...stepOverrides };
    const { outcome, reason } = evaluateRun(
      {
        ...run,
        plan: { ...run.plan, steps: [step], probes: [{ id: 'web', kind: 'http', params: {}, ok: { windowNs: 0 } }] },
      },
      events,
      healthyHostEvents,
    );
    return [outcome, reason];
  };

  it('makes the run inconclusive, and gives the cause', () => {
    const [outcome, reason] = evaluate([[0, null]]);
    assert.equal(outcome, 'inconclusive');
    assert.match(reason, /guard 'slow' of step 'cut' could not be evaluated: web\.latency \(.*refused\) had no value/);
  });

  it('is treated like an end condition that was always unknown', () => {
    const ends = { type: 'condition', conditions: [condition], holdNs: 0 };
    const [outcome, reason] = evaluate([[0, null]], { ends });
    assert.equal(outcome, 'inconclusive');
    assert.match(reason, /the end condition of step 'cut' could not be evaluated: web\.latency/);
  });

  it('does not affect the result if the condition had a value at least once', () => {
    assert.equal(evaluate([[0, null], [15, 1e6]])[0], 'pass'); // prettier-ignore
  });
});

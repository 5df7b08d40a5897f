import assert from 'node:assert/strict';
import { evaluateRun } from '../../../../src/results/check/evaluate-run.ts';
import { parseExpression } from '../../../../src/input/scenario/expression/parse.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';
import { makeRun, S } from './make-run.ts';

/** A kept fault starts at 1 s, and the signal has a resolution of 100 ms. The last results arrive 1 s after `endS`. */
function getOutcome(endS: number) {
  const [step] = flakyWanRun(1).run.plan.steps;
  const { run, events } = makeRun({
    signals: { up: [[-1, true]] },
    types: { up: 'boolean' },
    resolutionMs: 100,
    steps: { cut: [1, 1.01] },
    endS,
    plan: {
      steps: [{ ...step, id: 'cut', keep: true, faults: [] }],
      settled: [{ text: 'up', expression: parseExpression('up') }],
    },
    more: [{ t: (endS + 1) * S, type: 'settled', holds: true, conditions: [] }],
  });
  return evaluateRun(run, events, []).checks.find(({ name }) => name === 'settled')?.outcome;
}

describe('the check settled with a kept fault', () => {
  it('is inconclusive if the observation ends before the signals can show the fault', () => {
    assert.equal(getOutcome(1.01), 'inconclusive');
  });

  it('passes if the conditions are still true later', () => {
    assert.equal(getOutcome(5), 'pass');
  });
});

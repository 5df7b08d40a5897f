import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../src/check/evaluate-check.ts';
import { createCheckContext } from '../../../src/check/evaluate-run.ts';
import { edge, eventually, makeRun, type RunSpec } from './make-run.ts';

/** Evaluates the check on two signals with a resolution of 100 ms. */
function getOutcome(signals: RunSpec['signals']): string {
  const { run, events } = makeRun({ signals, steps: { cut: [20, 60] }, resolutionMs: 100 });
  return evaluateCheck(eventually('a == 0 and b == 1', edge('cut', 'start'), 5), createCheckContext(run, events))
    .outcome;
}

describe('an eventually check on two signals', () => {
  const dropsAt = (atS: number) => [[-1, 1], [atS, 0]] as const; // prettier-ignore

  it('needs their changes to be one sampling interval apart', () => {
    const outcomes = [20.9, 21.000000001, 21.09, 21.1].map((atS) => getOutcome({ a: dropsAt(21), b: dropsAt(atS) }));
    assert.deepEqual(outcomes, ['fail', 'inconclusive', 'inconclusive', 'pass']);
  });

  it('accepts a short change of one signal', () => {
    assert.equal(getOutcome({ a: [...dropsAt(21), [21.05, 1]], b: [[-1, 1]] }), 'pass');
  });

  it('accepts a later period that is long enough', () => {
    assert.equal(getOutcome({ a: dropsAt(21), b: [...dropsAt(21.05), [23, 1]] }), 'pass');
  });
});

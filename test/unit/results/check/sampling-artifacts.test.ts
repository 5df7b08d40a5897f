import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../src/results/check/evaluate-run.ts';
import { always, edge, eventually, makeRun, type RunSpec } from './make-run.ts';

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

describe('an always check on two signals that one event changes', () => {
  const evaluate = (first: string, second: string, apartS: number) => {
    const signals = { [first]: [[-1, 0], [30, 1]], [second]: [[-1, 1], [30 + apartS, 0]] }; // prettier-ignore
    const { run, events } = makeRun({ signals, steps: { cut: [20, 60] }, resolutionMs: 500 });
    return evaluateCheck(always(`${first} + ${second} <= 1`), createCheckContext(run, events));
  };

  it('is inconclusive if their samples do not show the order of the changes', () => {
    const outcomes = [-0.6, -0.2, 0.2, 0.6].map((apartS) => evaluate('a', 'b', apartS).outcome);
    assert.deepEqual(outcomes, ['pass', 'inconclusive', 'inconclusive', 'fail']);
    assert.match(evaluate('a', 'b', 0.2).notes[0], /^a and b changed too close together/);
  });

  it('passes if many signals change at nearly the same time, but all their values meet the condition', () => {
    const names = [...'abcdefgh'];
    const signals = Object.fromEntries(names.map((name, i) => [name, [[-1, 0], [30 + i / 100, 1]]])); // prettier-ignore
    const { run, events } = makeRun({ signals, resolutionMs: 500 });
    const outcomes = [8, 7].map(
      (limit) => evaluateCheck(always(`${names.join(' + ')} <= ${limit}`), createCheckContext(run, events)).outcome,
    );
    assert.deepEqual(outcomes, ['pass', 'fail']);
  });

  it('passes if one poll of an observer shows both changes', () => {
    assert.equal(evaluate('app.a', 'app.b', 0.001).outcome, 'pass');
  });
});

describe('an eventually check on a fast and a slow signal', () => {
  it('does not take an old value for a new one because the fast signal flickered before the fault', () => {
    const { run, events } = makeRun({
      signals: { fast: [[-1, 1], [19.7, 0], [19.71, 1], [20.005, 0]], slow: [[-1, 1]] }, // prettier-ignore
      steps: { cut: [20, 60] },
      resolutionMs: 10,
      more: [{ t: 0, type: 'signal-declared', signal: 'slow', valueType: 'count', resolutionNs: 5e8 }],
    });
    const check = eventually('fast == 1 and slow == 1', edge('cut', 'start'), 5);
    assert.equal(evaluateCheck(check, createCheckContext(run, events)).outcome, 'fail');
  });
});

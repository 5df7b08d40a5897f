import assert from 'node:assert/strict';
import type { CheckContext } from '../../../src/check/check-context.ts';
import { evaluateCheck } from '../../../src/check/evaluate-check.ts';
import { createCheckContext } from '../../../src/check/evaluate-run.ts';
import { evaluateMeasure } from '../../../src/check/measures.ts';
import { always, back, edge, makeMeasure, makeRun, never } from './make-run.ts';

/** Returns a run in which `fast` has a resolution of 10 ms and `slow` one of 1 s. One of them is unknown for a while. */
function withGap(signal: 'fast' | 'slow', gapS: number): CheckContext {
  const signals = { fast: [[-1, 1]], slow: [[-1, 1]], [signal]: [[-1, 1], [30, null], [30 + gapS, 1]] } as const; // prettier-ignore
  const { run, events } = makeRun({ signals, steps: { cut: [20, 60] }, resolutionMs: 10 });
  const slowed = events.map((event) =>
    event.type === 'signal-declared' && event.signal === 'slow' ? { ...event, resolutionNs: 1e9 } : event,
  );
  return createCheckContext(run, slowed);
}

describe('missing data in a condition on a fast and a slow signal', () => {
  const both = 'fast == 1 and slow == 1';
  const checks = {
    always: always(both),
    never: never('fast == 2 or slow == 2'),
    'a budget for the total time': always(both, { total: 0.1 }),
    'a budget for the longest episode': always(both, { longest: 0.1 }),
    'a budget for the episodes': always(both, { episodes: 3 }),
    back: back(both, edge('cut', 'start'), 5),
  };

  for (const [name, check] of Object.entries(checks)) {
    it(`is excused only up to the resolution of the unknown signal, for ${name}`, () => {
      const { outcome, observed } = evaluateCheck(check, withGap('fast', 0.8));
      assert.equal(outcome, 'inconclusive');
      assert.doesNotMatch(observed, /was (always|never) \w+$/);
      assert.equal(evaluateCheck(check, withGap('fast', 0.005)).outcome, 'pass');
      assert.equal(evaluateCheck(check, withGap('slow', 0.8)).outcome, 'pass');
      assert.equal(evaluateCheck(check, withGap('slow', 8)).outcome, 'inconclusive');
    });
  }

  it('makes a measure partial in the same cases', () => {
    const getStatus = (context: CheckContext) => evaluateMeasure(makeMeasure('time', both), context, 'real').status;
    assert.deepEqual([withGap('fast', 0.8), withGap('slow', 0.8)].map(getStatus), ['partial', 'exact']);
  });
});

import assert from 'node:assert/strict';
import { evaluateRun } from '../../../../src/results/check/evaluate-run.ts';
import { parseExpression } from '../../../../src/input/scenario/expression/parse.ts';
import { always, during, healthyHostEvents, makeRun, S, type RunSpec } from './make-run.ts';
import type { HostEvent } from '../../../../src/model/events/host-events.ts';

function evaluate(text: string, spec: RunSpec, window = during('run'), host: readonly HostEvent[] = healthyHostEvents) {
  const reached = [{ name: 'it', text, expression: parseExpression(text), during: window }];
  const { run, events } = makeRun({ steps: { cut: [20, 60] }, resolutionMs: 100, ...spec, plan: { reached } });
  return evaluateRun(run, events, host);
}

const getOutcome = (...args: Parameters<typeof evaluate>) => evaluate(...args).reached?.[0]?.outcome;
const twoBetween = (fromS: number, toS: number) => [[-1, 1], [fromS, 2], [toS, 1]] as const; // prettier-ignore

describe('a reached entry in one run', () => {
  it('reports when the condition was first true', () => {
    assert.deepEqual(evaluate('a > 1', { signals: { a: twoBetween(30, 31) } }).reached, [
      { name: 'it', condition: 'a > 1', outcome: 'reached', atNs: 30 * S },
    ]);
  });

  it('ignores a state outside its window', () => {
    assert.equal(getOutcome('a > 1', { signals: { a: twoBetween(70, 71) } }, during('cut')), 'not-reached');
  });

  it('does not change the outcome or the checks of the run', () => {
    const spec = { signals: { a: twoBetween(30, 31) }, checks: [always('a > 0')] };
    assert.deepEqual({ ...evaluate('a > 5', spec), reached: [] }, { ...evaluate('a > 1', spec), reached: [] });
  });

  it('is unknown if the only true value is left over from before the window', () => {
    assert.equal(getOutcome('a > 1', { signals: { a: twoBetween(10, 20.05) } }, during('cut')), 'unknown');
    assert.equal(getOutcome('a > 1', { signals: { a: twoBetween(10, 21) } }, during('cut')), 'reached');
  });

  it('is unknown if the state lies between two changes whose order is not known', () => {
    const getOutcomeFor = (endS: number) =>
      getOutcome('a > 1 and b > 1', { signals: { a: twoBetween(30, 40), b: twoBetween(10, endS) } });
    assert.deepEqual([29, 30.05, 31].map(getOutcomeFor), ['not-reached', 'unknown', 'reached']);
  });

  it('is unknown if a part of the window has no data', () => {
    assert.equal(getOutcome('a > 1', { signals: { a: [[-1, 1], [30, null], [35, 1]] } }), 'unknown'); // prettier-ignore
  });

  it('is unknown if the run ended early, unless the state was seen', () => {
    const spec = { signals: { a: twoBetween(30, 31) }, reason: 'interrupted' } as const;
    assert.deepEqual([getOutcome('a > 2', spec), getOutcome('a > 1', spec)], ['unknown', 'reached']);
  });

  it('is unknown if the lab was changed manually', () => {
    const host = [...healthyHostEvents, { wall: 1500, type: 'touched', node: 'a' } as HostEvent];
    assert.equal(getOutcome('a > 1', { signals: { a: twoBetween(30, 31) } }, during('run'), host), 'unknown');
  });
});

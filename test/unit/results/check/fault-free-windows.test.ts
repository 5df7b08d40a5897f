import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../src/results/check/evaluate-run.ts';
import { evaluateReached } from '../../../../src/results/check/evaluators/reached.ts';
import { resolveBoundary } from '../../../../src/results/check/windows.ts';
import type { RunEvent } from '../../../../src/model/events/events.ts';
import { LAST_FAULT } from '../../../../src/experiment/plan/time/last-fault.ts';
import type { PlannedCheck } from '../../../../src/experiment/plan/plan.ts';
import { parseExpression } from '../../../../src/input/scenario/expression/parse.ts';
import { always, during, edge, makeRun, never, S, type RunSpec } from './make-run.ts';

function createContext(spec: RunSpec) {
  const { run, events } = makeRun({ steps: { a: [20, 30], b: [50, 60] }, resolutionMs: 100, ...spec });
  return createCheckContext(run, events);
}

const stepEdge = (step: string, name: 'start' | 'on' | 'off' | 'end', atS: number): RunEvent => {
  const t = atS * S;
  return { t, type: 'edge', step, edge: name, scheduled: t, from: t, to: t };
};

describe('last-fault', () => {
  const resolve = (side: 'start' | 'end', spec: RunSpec) => {
    const boundary = resolveBoundary(edge(LAST_FAULT, side), createContext(spec).times);
    return boundary.found ? boundary.atNs / S : boundary.reason;
  };

  it('takes the latest start and the latest end, even from different steps', () => {
    const spec = { steps: { long: [10, 80], short: [20, 30] } } as const;
    assert.deepEqual([resolve('start', spec), resolve('end', spec)], [20, 80]);
  });

  it('ignores actions and steps that were not injected', () => {
    const skipped = { t: 50 * S, type: 'skipped', step: 'b', reason: 'no target' } as const;
    assert.equal(resolve('end', { more: [stepEdge('act', 'start', 70), stepEdge('act', 'end', 71), skipped] }), 30);
  });

  it('does not exist without a fault, or if another fault could have followed', () => {
    assert.equal(resolve('end', { steps: {} }), 'no fault was injected');
    assert.equal(resolve('end', { reason: 'interrupted' }), 'the run was interrupted before the end of the timeline');
  });
});

describe('while no fault is active', () => {
  const faultFree = (graceS = 0) => ({ ...during('run'), graceNs: graceS * S });
  const downDuring = (...spans: (readonly [number, number])[]) => ({
    'p.ok': [[-1, true] as const, ...spans.flatMap(([from, to]) => [[from, false], [to, true]] as const)], // prettier-ignore
  });
  const evaluate = (check: PlannedCheck, spec: RunSpec) => evaluateCheck(check, createContext(spec));
  const getOutcome = (graceS: number, spec: RunSpec) => evaluate(always('p.ok', {}, faultFree(graceS)), spec).outcome;

  it('ignores violations during faults and their grace periods', () => {
    assert.equal(getOutcome(5, { signals: downDuring([20, 34], [50, 65]) }), 'pass');
  });

  it('fails on a violation before, between or after the faults', () => {
    for (const atS of [5, 40, 90]) assert.equal(getOutcome(5, { signals: downDuring([atS, atS + 1]) }), 'fail');
  });

  it('reports only the part of a violation that lies in a period', () => {
    const { violations } = evaluate(never('not p.ok', faultFree(5)), { signals: downDuring([20, 40]) });
    assert.deepEqual(violations, [{ fromNs: 35.1 * S, toNs: 40 * S }]);
  });

  it('ignores a sample that is left over from a fault', () => {
    assert.equal(getOutcome(0, { signals: downDuring([20, 30.1], [50, 60.1]) }), 'pass');
    assert.equal(getOutcome(0, { signals: downDuring([20, 30.3]) }), 'fail');
  });

  it("ignores requests in flight at the start of a fault, and the averaging window of a probe's ok", () => {
    const plan = {
      probes: [{ id: 'p', kind: 'icmp', params: { timeout: S }, ok: { lossBelow: 0.05, windowNs: 2 * S } }],
    };
    const outcomes = ([[19.95, 32], [19.1, 32], [18, 30], [20, 33]] as const).map((span) => getOutcome(0, { plan, signals: downDuring(span) })); // prettier-ignore
    assert.deepEqual(outcomes, ['pass', 'inconclusive', 'fail', 'fail']);
    const topology = { nodes: [], links: [{ properties: { delayNs: 0.3 * S, jitterNs: 0.2 * S } }] };
    assert.equal(getOutcome(0, { plan: { ...plan, topology }, signals: downDuring([19.1, 32]) }), 'pass');
  });

  it("does not let a long 'over' hide a violation of another part of the condition", () => {
    const plan = {
      probes: [{ id: 'p', kind: 'icmp', params: { timeout: S }, ok: { lossBelow: 0.05, windowNs: 25 * S } }],
    };
    const spec = { plan, signals: { ...downDuring([20, 84]), x: downDuring([35, 37], [40, 42])['p.ok'] } };
    const checks = [{}, { total: 3 }, { total: 5 }, { episodes: 1 }].map((budget) =>
      always('x and p.ok', budget, faultFree()),
    );
    assert.deepEqual(
      [never('not x or not p.ok', faultFree()), ...checks].map((check) => evaluate(check, spec).outcome),
      ['fail', 'fail', 'fail', 'pass', 'inconclusive'],
    );
  });

  it('applies a budget to all periods together', () => {
    const signals = downDuring([5, 7], [20, 30], [40, 42], [80, 82]);
    const outcomes = [{ total: 7 }, { total: 5 }, { episodes: 3 }, { episodes: 2 }].map(
      (budget) => evaluate(always('p.ok', budget, faultFree(1)), { signals }).outcome,
    );
    assert.deepEqual(outcomes, ['pass', 'fail', 'pass', 'fail']);
  });

  it('does not pass a budget only because the margin before a fault shortens a violation', () => {
    const check = always('p.ok', { longest: 4.5 }, faultFree());
    const plan = { probes: [{ id: 'p', kind: 'icmp', params: { timeout: S }, ok: { lossBelow: 0.05, windowNs: 0 } }] };
    assert.equal(evaluate(check, { plan, signals: downDuring([15, 30]) }).outcome, 'inconclusive');
  });

  it('counts the off period of a flap only after the grace period', () => {
    const more = [stepEdge('flap', 'off', 25), stepEdge('flap', 'on', 35)];
    const spec = { steps: { flap: [20, 40] }, more, signals: downDuring([20, 31]) } as const;
    assert.deepEqual([getOutcome(3, spec), getOutcome(7, spec), getOutcome(15, spec)], ['fail', 'pass', 'pass']);
  });

  it('covers the whole run if the timeline is empty', () => {
    assert.equal(getOutcome(5, { steps: {}, signals: downDuring() }), 'pass');
    assert.equal(getOutcome(5, { steps: {}, signals: downDuring([25, 26]) }), 'fail');
  });

  it('is inconclusive if the time after the last fault and its grace period was not observed', () => {
    const signals = downDuring();
    assert.equal(getOutcome(45, { signals }), 'inconclusive');
    assert.equal(getOutcome(0, { signals, steps: { a: [20, null] } }), 'inconclusive');
    assert.equal(getOutcome(0, { signals, steps: { a: [0, 100] } }), 'inconclusive');
    assert.equal(getOutcome(0, { signals, reason: 'interrupted' }), 'inconclusive');
  });

  it('needs data in the periods, but not during the faults', () => {
    const unknownUntil = (toS: number) => ({ signals: { 'p.ok': [[-1, true], [20, null], [toS, true]] } }) as const; // prettier-ignore
    assert.deepEqual([getOutcome(2, unknownUntil(31)), getOutcome(2, unknownUntil(35))], ['pass', 'inconclusive']);
  });

  it('counts a state as reached only in a period', () => {
    const entry = { name: 'it', text: '', expression: parseExpression('not p.ok'), during: faultFree(2) };
    const outcomes = [31, 35].map(
      (toS) => evaluateReached(entry, createContext({ signals: downDuring([20, toS]) })).outcome,
    );
    assert.deepEqual(outcomes, ['not-reached', 'reached']);
  });
});

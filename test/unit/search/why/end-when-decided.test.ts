import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../src/results/check/evaluate-run.ts';
import { dropLateSteps } from '../../../../src/search/why/drop-late-steps.ts';
import { toPinnedPlan } from '../../../../src/search/why/pinned-plan.ts';
import { always, back, during, edge, makeRun, S, that } from '../../results/check/make-run.ts';

const steps = { a: [10, 20], b: [22, 30], c: [60, 90] };

/** Returns the steps that stay, and the length of the recovery in seconds. */
function shorten(check, probes = []) {
  const planned = Object.keys(steps).map((id) => ({ id, faults: [] }));
  const { run, events } = makeRun({
    steps,
    signals: { x: [[0, 0]] },
    checks: [check],
    plan: { steps: planned, probes },
  });
  const context = createCheckContext(run, events);
  const result = evaluateCheck(check, context);
  const plan = dropLateSteps(toPinnedPlan(run.plan, events, context.times, result), result, context);
  return `${plan.steps.map(({ id }) => id).join('')} ${plan.recovery.forNs / S}`;
}

describe('dropLateSteps', () => {
  it('drops the steps that start well after the window, and observes the whole window', () => {
    assert.equal(shorten(always('x == 1', {}, during('a'))), 'ab 10');
    assert.equal(shorten(that('x == 1', edge('a', 'start', 1))), 'a 10');
    assert.equal(shorten(always('x == 1', {}, during('a', 25))), 'ab 20');
  });

  it('keeps every step if a later one can matter', () => {
    const ledger = { id: 'orders', kind: 'ledger', params: {}, ok: {} };
    assert.equal(shorten(always('x == 1', {}, during('a')), [ledger]), 'abc 10');
    for (const check of [
      always('x == 1'),
      that('x == 1', edge('run', 'end', -85)),
      that('x == 1', edge('c', 'start', -45)),
      that('x == 1', edge('ready', 'start', 1)),
      back('x == 1', edge('a', 'start'), 1),
    ]) {
      assert.equal(shorten(check), 'abc 10', JSON.stringify(check));
    }
  });
});

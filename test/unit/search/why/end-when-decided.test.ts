import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../src/results/check/evaluate-run.ts';
import { endWhenDecided } from '../../../../src/search/why/end-when-decided.ts';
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
  const plan = endWhenDecided(toPinnedPlan(run.plan, events, context.times, result), result, context);
  return `${plan.steps.map(({ id }) => id).join('')} ${plan.recovery.forNs / S}`;
}

describe('endWhenDecided', () => {
  it('drops the steps that start well after the window, and observes the whole window', () => {
    assert.equal(shorten(always('x == 1', {}, during('a'))), 'ab 5');
    assert.equal(shorten(that('x == 1', edge('a', 'start', 1))), 'a 5');
    assert.equal(shorten(always('x == 1', {}, during('a', 25))), 'ab 20');
  });

  it('ends the recovery soon after the window, but never later than the run did', () => {
    assert.equal(shorten(always('x == 1', {}, during('c'))), 'abc 5');
    assert.equal(shorten(always('x == 1', {}, during('c', 3))), 'abc 8');
    assert.equal(shorten(always('x == 1', {}, during('c', 9))), 'abc 10');
  });

  it('keeps every step if a later one can matter', () => {
    assert.equal(shorten(that('x == 1', edge('c', 'start', -45))), 'abc 5');
    const ledger = { id: 'orders', kind: 'ledger', params: {}, ok: {} };
    assert.equal(shorten(always('x == 1', {}, during('a')), [ledger]), 'abc 10');
    for (const check of [
      always('x == 1'),
      that('x == 1', edge('run', 'end', -85)),
      that('x == 1', edge('ready', 'start', 1)),
      back('x == 1', edge('a', 'start'), 1),
    ]) {
      assert.equal(shorten(check), 'abc 10', JSON.stringify(check));
    }
  });
});

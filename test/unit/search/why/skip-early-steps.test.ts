import assert from 'node:assert/strict';
import { skipEarlySteps } from '../../../../src/search/why/skip-early-steps.ts';
import { always, back, during, edge, S, that } from '../../results/check/make-run.ts';

const STEPS = { a: [10, 200], b: [210, 300], c: [330, 350] };

/** Returns the removed steps, and the active seconds of the others. */
function skip(check, times = STEPS) {
  const steps = Object.entries(times).map(([id, [from, to]]) => {
    const [startNs, endNs] = [from * S, to * S];
    return { id, startNs, endNs, active: [{ fromNs: startNs, toNs: endNs }], faults: [{ kind: 'black-hole' }] };
  });
  const late = skipEarlySteps({ steps, checks: [check], measures: [], recovery: { type: 'time', forNs: 5 * S } });
  const kept = late?.plan.steps.map(({ id, active: [{ fromNs, toNs }] }) => `${id} ${fromNs / S}..${toNs / S}`);
  return late && `-${late.without.join('')} ${kept.join(' ')}`;
}

describe('skipEarlySteps', () => {
  it('moves the step of the check forward, and keeps the pause before it', () => {
    assert.equal(skip(always('x == 1', {}, during('c'))), '-ab c 30..50');
    assert.equal(skip(back('x == 1', edge('c', 'end'), 1)), '-ab c 30..50');
    assert.equal(skip(that('x == 1', edge('b', 'end'))), '-a b 10..100 c 130..150');
  });

  it('keeps a step that overlaps the step of the check', () => {
    assert.equal(skip(always('x == 1', {}, during('c')), { ...STEPS, b: [210, 340] }), '-a b 10..140 c 130..150');
  });

  it('skips nothing if the check reads the early time, or if little time is saved', () => {
    for (const check of [
      always('x == 1'),
      always('x == 1', {}, during('a')),
      that('x == 1', edge('c', 'start', -100)),
      always('x == 1', {}, { from: edge('c', 'start'), to: edge('b', 'end', 40) }),
    ]) {
      assert.equal(skip(check), undefined, JSON.stringify(check));
    }
    assert.equal(skip(always('x == 1', {}, during('c')), { a: [10, 20], c: [30, 60] }), undefined);
  });
});

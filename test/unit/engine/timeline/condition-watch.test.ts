import assert from 'node:assert/strict';
import { ConditionWatch } from '../../../../src/engine/timeline/condition-watch.ts';

describe('ConditionWatch', () => {
  it('fires after the hold time, counted from the given start', () => {
    const watch = new ConditionWatch(10);
    watch.settle(true, 5);
    assert.equal(watch.firesNs(0), 15);
    assert.equal(watch.firesNs(100), 110);
  });

  it('restarts the hold if the condition becomes false', () => {
    const watch = new ConditionWatch(10);
    watch.settle(true, 5);
    watch.firesNs(0);
    watch.settle(false, 14);
    assert.equal(watch.firesNs(0), undefined);
    watch.settle(true, 20);
    assert.equal(watch.firesNs(0), 30);
  });

  it('stays fired after the condition becomes false', () => {
    const watch = new ConditionWatch(10);
    watch.settle(true, 5);
    watch.firesNs(0);
    watch.settle(false, 15);
    assert.equal(watch.firesNs(0), 15);
    watch.settle(true, 40);
    assert.equal(watch.firesNs(0), 15);
    assert.equal(watch.heldSinceNs(15), 5);
  });

  it('requires the leftover time for a condition that was already true', () => {
    const watch = new ConditionWatch(2, 10);
    watch.settle(true, 5);
    assert.equal(watch.firesNs(100), 110);
    assert.equal(watch.heldSinceNs(110), 100);
    watch.settle(false, 105);
    assert.equal(watch.firesNs(100), undefined);
    watch.settle(true, 106);
    assert.equal(watch.firesNs(100), 108);
    assert.equal(watch.heldSinceNs(108), 106);
  });

  it('ignores a hold before counting began', () => {
    const watch = new ConditionWatch(0);
    watch.settle(true, 5);
    watch.settle(false, 6);
    assert.equal(watch.firesNs(50), undefined);
  });

  it('discards a firing when the start time changes', () => {
    const watch = new ConditionWatch(1);
    watch.firesNs(5);
    watch.settle(true, 6);
    watch.settle(false, 8);
    assert.equal(watch.firesNs(25), undefined);
    watch.settle(true, 30);
    assert.equal(watch.firesNs(25), 31);
  });

  it('returns whether the value changed', () => {
    const watch = new ConditionWatch(0);
    assert.deepEqual(
      [false, true, true, false].map((value, i) => watch.settle(value, i)),
      [false, true, false, true],
    );
  });
});

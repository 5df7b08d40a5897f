import assert from 'node:assert/strict';
import { ConditionWatch } from '../../../../../src/experiment/engine/timeline/condition-watch.ts';

describe('ConditionWatch', () => {
  it('fires after the hold time, counted from the given start', () => {
    const watch = new ConditionWatch(10);
    watch.update(true, 5);
    assert.equal(watch.getFireTimeNs(0), 15);
    assert.equal(watch.getFireTimeNs(100), 110);
  });

  it('restarts the hold if the condition becomes false', () => {
    const watch = new ConditionWatch(10);
    watch.update(true, 5);
    watch.getFireTimeNs(0);
    watch.update(false, 14);
    assert.equal(watch.getFireTimeNs(0), undefined);
    watch.update(true, 20);
    assert.equal(watch.getFireTimeNs(0), 30);
  });

  it('stays fired after the condition becomes false', () => {
    const watch = new ConditionWatch(10);
    watch.update(true, 5);
    watch.getFireTimeNs(0);
    watch.update(false, 15);
    assert.equal(watch.getFireTimeNs(0), 15);
    watch.update(true, 40);
    assert.equal(watch.getFireTimeNs(0), 15);
    assert.equal(watch.getHoldStartNs(15), 5);
  });

  it('uses the minimum hold time for a condition that was already true when the trigger was armed', () => {
    const [holdNs, minHoldIfAlreadyTrueNs] = [2, 10];
    const watch = new ConditionWatch(holdNs, minHoldIfAlreadyTrueNs);
    watch.update(true, 5);
    assert.equal(watch.getFireTimeNs(100), 110);
    assert.equal(watch.getHoldStartNs(110), 100);
    watch.update(false, 105);
    assert.equal(watch.getFireTimeNs(100), undefined);
    watch.update(true, 106);
    assert.equal(watch.getFireTimeNs(100), 108);
    assert.equal(watch.getHoldStartNs(108), 106);
  });

  it('ignores a condition that was true only before the trigger was armed', () => {
    const watch = new ConditionWatch(0);
    watch.update(true, 5);
    watch.update(false, 6);
    assert.equal(watch.getFireTimeNs(50), undefined);
  });

  it('discards a firing when the start time changes', () => {
    const watch = new ConditionWatch(1);
    watch.getFireTimeNs(5);
    watch.update(true, 6);
    watch.update(false, 8);
    assert.equal(watch.getFireTimeNs(25), undefined);
    watch.update(true, 30);
    assert.equal(watch.getFireTimeNs(25), 31);
  });

  it('returns whether the value changed', () => {
    const watch = new ConditionWatch(0);
    assert.deepEqual(
      [false, true, true, false].map((value, i) => watch.update(value, i)),
      [false, true, false, true],
    );
  });
});

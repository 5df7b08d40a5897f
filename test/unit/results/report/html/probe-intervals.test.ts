import assert from 'node:assert/strict';
import { getDelayIntervals, getLossIntervals } from '../../../../../src/results/report/html/probe-intervals.ts';

const S = 1e9;
const MS = 1e6;
/** Builds the probe event for the second that starts at `s`. By default, all 10 packets were answered. */
const second = (s: number, more = {}) => ({
  t: 0,
  type: 'probe' as const,
  probe: 'ping',
  since: s * S,
  sent: 10,
  received: 10,
  late: 0,
  delayMinNs: 0,
  delayMeanNs: 0,
  delayMaxNs: 0,
  ...more,
});
/** Builds a history of `answered`. Packets are sent every 100 ms from `since`. */
const answered = (...steps: readonly (readonly [s: number, value: boolean])[]) => ({
  name: 'ping.answered',
  declared: null,
  fromNs: steps.map(([s]) => s * S),
  values: steps.map(([, value]) => value),
});

describe('a probe second in which a fault starts or ends', () => {
  it('assigns the loss to the part in which the lost packets were sent', () => {
    const fault = [{ fromNs: 2 * S, toNs: 3 * S }];
    const history = answered([0, true], [2.05, false], [2.25, true], [2.95, false], [3.05, true]);
    /** Returns [start in s, end in s, loss in %] for each part of the second. */
    const parts = (since: number, received: number) =>
      getLossIntervals(second(since, { received }), fault, history).map(({ fromNs, toNs, value }) => [
        ...[fromNs / S, toNs / S],
        value === null ? null : Math.round(value * 100),
      ]);
    assert.deepEqual(parts(1.55, 8), [
      [1.55, 2, 0],
      [2, 2.55, 40],
    ]);
    assert.deepEqual(parts(2.55, 9), [
      [2.55, 3, 20],
      [3, 3.55, 0],
    ]);
    assert.deepEqual(parts(0.55, 10), [[0.55, 1.55, 0]]);
  });

  it('assigns the delay to the part with the fault, and leaves the rest unknown', () => {
    const fault = [{ fromNs: 2.5 * S, toNs: 9 * S }];
    const slow = { delayMeanNs: 50 * MS, delayMaxNs: 100 * MS };
    const seconds = [second(1), second(2, slow), second(3, { ...slow, delayMinNs: 90 * MS })];
    const parts = getDelayIntervals(seconds, fault).map(({ fromNs, value }) => [
      fromNs / S,
      value === null ? null : value.delayMaxNs,
    ]);
    assert.deepEqual(parts, [
      [1, 0],
      [2, null],
      [2.5, 100 * MS],
      [3, 100 * MS],
    ]);
    // A fault that does not affect this probe leaves no gap.
    assert.equal(getDelayIntervals([second(1), second(2), second(3)], fault).length, 3);
  });
});

import assert from 'node:assert/strict';
import { createTrackerSink } from '../../../../../src/plugins/probe/packets/tracker-runtime.ts';
import { PacketTracker } from '../../../../../src/plugins/probe/packets/packet-tracker.ts';

const MS = 1e6;

/** One packet per 100 ms: `.` arrives, `x` is lost, `?` has no result, ` ` is not sent. Returns the changes of each signal. */
function trackPattern(outcomes: string, ok = { lossBelow: 1, windowNs: 0 }) {
  const signals = {};
  const set = (path, value, _knownNs, sinceNs) => (signals[path] ??= []).push([sinceNs / MS, value]);
  const tracker = new PacketTracker(
    { timeoutNs: 50 * MS, intervalNs: 100 * MS, ...ok },
    createTrackerSink({ id: 'p', set, emit: () => undefined }, 'latency'),
  );
  const slots = Array.from(outcomes, (_, i) => i).filter((i) => outcomes[i] !== ' ');
  const withOutcome = (outcome: string) => slots.flatMap((slot, i) => (outcomes[slot] === outcome ? i : []));
  tracker.add({
    firstSequence: 0,
    sentNs: Float64Array.from(slots, (i) => i * 100 * MS),
    sendErrors: [],
    unknown: withOutcome('?'),
    receivedSequence: Uint32Array.from(withOutcome('.')),
    receivedNs: Float64Array.from(withOutcome('.'), (i) => (slots[i] * 100 + 5) * MS),
    completeToNs: (outcomes.length * 100 + 50) * MS,
  });
  return signals;
}

describe('packets without a result', () => {
  it('are neither answered nor lost', () => {
    const signals = trackPattern('..??x.....' + '.........x');
    const changes = [[0, true], [200, null], [400, false], [500, true], [1900, false]]; // prettier-ignore
    assert.deepEqual(signals['p.answered'], changes);
    assert.deepEqual(signals['p.ok'], changes);
    assert.deepEqual(signals['p.loss'], [[1000, null], [2000, 0.1]]); // prettier-ignore
    assert.deepEqual(signals['p.latency'], [[1000, null], [2000, 5 * MS]]); // prettier-ignore
  });

  it('make a windowed ok unknown only when they can change it', () => {
    const signals = trackPattern('.....?xx....', { lossBelow: 0.5, windowNs: 400 * MS });
    assert.deepEqual(signals['p.ok'], [[400, true], [600, null], [700, false], [1000, true]]); // prettier-ignore
  });
});

describe('a probe that sends late', () => {
  it('is unknown from the first missed packet, for that second, and until its window lies after the gap', () => {
    const signals = trackPattern('.......   ' + '  ........' + '..........', { lossBelow: 0.5, windowNs: 400 * MS });
    assert.deepEqual(signals['p.answered'], [[0, true], [700, null], [1200, true]]); // prettier-ignore
    assert.deepEqual(signals['p.ok'], [[400, true], [700, null], [1600, true]]); // prettier-ignore
    assert.deepEqual(signals['p.loss'], [[1000, null], [2000, null], [3000, 0]]); // prettier-ignore
  });

  it('has no gap for the delays of a busy machine', () => {
    assert.deepEqual(trackPattern('... ......')['p.answered'], [[0, true]]);
  });
});

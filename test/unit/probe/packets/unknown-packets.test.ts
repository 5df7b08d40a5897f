import assert from 'node:assert/strict';
import { createTrackerSink } from '../../../../src/probe/packets/tracker-runtime.ts';
import { PacketTracker } from '../../../../src/probe/packets/packet-tracker.ts';

const MS = 1e6;

/** One packet per 100 ms: `.` arrives, `x` is lost, `?` has no result. Returns the changes of each signal. */
function trackPattern(outcomes: string, ok = { lossBelow: 1, windowNs: 0 }) {
  const signals = {};
  const set = (path, value, _knownNs, sinceNs) => (signals[path] ??= []).push([sinceNs / MS, value]);
  const tracker = new PacketTracker(
    { timeoutNs: 50 * MS, ...ok },
    createTrackerSink({ id: 'p', set, emit: () => undefined }, 'latency'),
  );
  const sequences = Array.from(outcomes, (_, i) => i);
  const withOutcome = (outcome: string) => sequences.filter((i) => outcomes[i] === outcome);
  tracker.add({
    firstSequence: 0,
    sentNs: Float64Array.from(sequences, (i) => i * 100 * MS),
    sendErrors: [],
    unknown: withOutcome('?'),
    receivedSequence: Uint32Array.from(withOutcome('.')),
    receivedNs: Float64Array.from(withOutcome('.'), (i) => (i * 100 + 5) * MS),
    completeToNs: 10_000 * MS,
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

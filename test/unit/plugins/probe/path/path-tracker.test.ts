import assert from 'node:assert/strict';
import { PathTracker } from '../../../../../src/plugins/probe/path/path-tracker.ts';
import { SENT_LATE } from '../../../../../src/lab/wire/link-namespace.ts';

const BR_STATE_BLOCKING = 4;

/**
 * The link `first` connects a to s, the parallel links `upper` and `lower` connect s to t, and `last` connects t to b.
 * Interfaces are named after their links.
 */
const links = [
  ['first', 'a', 's'],
  ['upper', 's', 't'],
  ['lower', 's', 't'],
  ['last', 't', 'b'],
].map(([id, a, b]) => ({ id, a: { node: a, interface: id }, b: { node: b, interface: id } }));

/** Returns the sightings of a packet on these links. A link with the prefix '<' is crossed from b to a. */
function sightingsOn(crossed: string[], tNs: number, stages = ['in', 'out']) {
  return crossed.flatMap((name) => {
    const [link, direction] = name.startsWith('<') ? [name.slice(1), 'b>a'] : [name, 'a>b'];
    return stages.map((stage) => ({ tNs, link, direction, stage, sequence: 0, ttl: 64 }));
  });
}

/**
 * Returns the signals [path, looping] after one packet has crossed these links and arrived. `next` overrides parts of
 * the following report.
 */
function signalsAfter(
  crossed: string[],
  { incompleteUntilNs = -Infinity, blocked = '', later = [], next = {}, isLost = false } = {},
) {
  const signals = {};
  const params = { from: 'a', to: 'b', rate: 1, timeout: 1e9 };
  const tracker = new PathTracker('flow', params, { links }, (path, value) => (signals[path] = value));
  tracker.addLinkEvent({ tNs: 0, node: 't', interface: blocked, portState: BR_STATE_BLOCKING });
  const empty = {
    firstSequence: 1,
    sentNs: [],
    sendErrors: [],
    receivedSequence: [],
    receivedNs: [],
    receiverIndexes: [],
  };
  tracker.add({
    ...empty,
    firstSequence: 0,
    sentNs: [1],
    ...(!isLost && { receivedSequence: [0], receivedNs: [3], receiverIndexes: [0] }),
    completeToNs: 4,
    trace: { sightings: sightingsOn(crossed, 2), incompleteUntilNs },
  });
  tracker.add({ ...empty, completeToNs: 2e9, trace: { sightings: later, incompleteUntilNs }, ...next });
  return [signals['flow.way'], signals['flow.looping']];
}

describe('PathTracker', () => {
  const flood = ['first', 'upper', 'lower', 'last'];

  it('ignores the copy that arrived at a blocked port', () => {
    assert.deepEqual(signalsAfter(flood, { blocked: 'lower' }), ['first > upper > last', false]);
    assert.deepEqual(signalsAfter(flood, { blocked: 'upper' }), ['first > lower > last', false]);
  });

  it('is unknown once the probe has sent late', () => {
    const direct = ['first', 'upper', 'last'];
    const afterLostPacket = (sentNs, sendErrors = []) =>
      signalsAfter(direct, { next: { sentNs: [sentNs], sendErrors, completeToNs: 3e9 } })[0];
    assert.equal(afterLostPacket(1e9), 'first > upper > last');
    assert.equal(afterLostPacket(1.6e9), null);
    assert.equal(afterLostPacket(1e9, [{ sequence: 1, errno: SENT_LATE }]), null);
  });

  it('does not guess which of two copies was forwarded, but reports that neither looped', () => {
    assert.deepEqual(signalsAfter(flood), [null, false]);
  });

  it('reports the path of a flooded packet immediately and waits for its other copies', () => {
    const next = { completeToNs: 10 };
    assert.deepEqual(signalsAfter(flood, { blocked: 'lower', next }), ['first > upper > last', undefined]);
    assert.deepEqual(signalsAfter(['first', 'upper', 'last'], { next }), ['first > upper > last', false]);
  });

  it('finds a copy that loops after the first copy has arrived', () => {
    const rounds = Array.from({ length: 70 }, () => ['<lower', 'upper']).flat();
    const later = sightingsOn(rounds, 5);
    assert.deepEqual(signalsAfter(['first', 'upper', 'last', '<lower'], { later }), ['first > upper > last', true]);
    assert.notEqual(signalsAfter(flood, { later })[1], false);
  });

  it('returns unknown for a copy that is still on a link when the run ends', () => {
    const next = { completeToNs: 10, isLast: true };
    assert.deepEqual(signalsAfter(flood, { next }), [null, false]);
    assert.deepEqual(signalsAfter(flood, { next, later: sightingsOn(['<lower'], 5, ['in']) }), [null, null]);
  });

  it('does not rule out a loop where the packet was not seen', () => {
    assert.deepEqual(signalsAfter(['first', 'upper']), [null, null]);
    assert.deepEqual(signalsAfter(['first', 'last'], { isLost: true }), [undefined, null]);
    assert.deepEqual(signalsAfter(['first', 'upper'], { isLost: true }), [undefined, false]);
  });

  it('returns an unknown path when part of it was not seen', () => {
    assert.deepEqual(signalsAfter(['first', 'last']), [null, null]);
  });

  it('returns unknown for a packet that was sent before the capture overflowed', () => {
    assert.deepEqual(signalsAfter(['first', 'upper', 'last'], { incompleteUntilNs: 4 }), [null, null]);
  });
});

import assert from 'node:assert/strict';
import { PathAccount } from '../../../../src/probe/path/path-account.ts';

/** a -first- s =upper,lower= t -last- b; interfaces are called as their links */
const links = [
  ['first', 'a', 's'],
  ['upper', 's', 't'],
  ['lower', 's', 't'],
  ['last', 't', 'b'],
].map(([id, a, b]) => ({ id, a: { node: a, interface: id }, b: { node: b, interface: id } }));

/** The signals after one packet that passed these links and arrived. */
function signalsAfter(passed: string[], { blindToNs = -Infinity, blocked = '' } = {}) {
  const signals = {};
  const params = { from: 'a', to: 'b', rate: 1, timeout: 1e9 };
  const account = new PathAccount(
    'flow',
    params,
    { links },
    (path, value) => (signals[path] = value),
  );
  account.link({ tNs: 0, node: 't', interface: blocked, portState: 4 });
  const sightings = passed.flatMap((link) =>
    ['in', 'out'].map((stage) => ({ tNs: 2, link, direction: 'a>b', stage, sequence: 0, ttl: 64 })),
  );
  account.add({
    firstSequence: 0,
    sentNs: [1],
    sendErrors: [],
    receivedSequence: [0],
    receivedNs: [3],
    receivedBy: [0],
    completeToNs: 4,
    trace: { sightings, blindToNs },
  });
  return [signals['flow.way'], signals['flow.looping']];
}

describe('probe/path/path-account', () => {
  const flood = ['first', 'upper', 'lower', 'last'];

  it('leaves out the copy that came to a blocked port', () => {
    assert.deepEqual(signalsAfter(flood, { blocked: 'lower' }), ['first > upper > last', false]);
    assert.deepEqual(signalsAfter(flood, { blocked: 'upper' }), ['first > lower > last', false]);
  });

  it('does not guess which of two copies went on', () => {
    assert.deepEqual(signalsAfter(flood), [null, null]);
  });

  it('knows no way of which a part was not seen', () => {
    assert.deepEqual(signalsAfter(['first', 'last']), [null, null]);
  });

  it('knows nothing of a packet sent before the capture overflowed', () => {
    assert.deepEqual(signalsAfter(['first', 'upper', 'last'], { blindToNs: 4 }), [null, null]);
  });
});

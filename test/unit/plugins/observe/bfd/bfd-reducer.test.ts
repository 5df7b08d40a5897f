import assert from 'node:assert/strict';
import { BfdReducer } from '../../../../../src/plugins/observe/bfd/bfd-reducer.ts';
import { bfd } from '../../../../../src/plugins/observe/bfd/bfd.ts';
import { createAddressObservation, SignalRecorder, lab, S } from '../two-site-lab.ts';

const session = (neighbor, overrides = {}) => ({
  name: neighbor,
  neighbor,
  interface: '',
  state: 'up',
  detectionTimeNs: S,
  diagnostic: 'none',
  ...overrides,
});

describe('BfdReducer', () => {
  let recorder, reducer;
  const readTotals = () => [recorder.get('fast.sessions'), recorder.get('fast.up')];
  beforeEach(() => {
    const params = { nodes: ['r1', 'r2'], poll: S };
    recorder = new SignalRecorder(bfd.signals('fast', params, lab));
    reducer = new BfdReducer('fast', params, lab, recorder.set);
    reducer.onAddress(createAddressObservation(0, 'r1:eth2', '10.0.12.1/30'));
    reducer.onAddress(createAddressObservation(0, 'r2:eth2', '10.0.12.2/30'));
    reducer.onResponse('r1', [session('10.0.12.2'), session('10.0.9.9')], S);
    reducer.onResponse('r2', [session('10.0.12.1')], S);
  });

  it('counts a session while both ends have it, and resets flaps when the lab is ready', () => {
    assert.deepEqual(readTotals(), [2, true]);
    reducer.onResponse('r2', [session('10.0.12.1', { state: 'down' })], 2 * S);
    assert.deepEqual(readTotals(), [1, false]);
    reducer.resetFlaps(3 * S);
    assert.deepEqual(recorder.history('fast.flaps["r2","r1"]'), [[0, 1], [1, 2], [0, 3]]); // prettier-ignore
  });

  it('retracts true values while a router was unresponsive, and keeps false values', () => {
    reducer.onResponse('r2', [session('10.0.12.1', { state: 'down' })], 4 * S);
    reducer.onResponse('r1', null, 5 * S, 2 * S);
    assert.deepEqual(recorder.history('fast.up').slice(-2), [[null, 2], [false, 4]]); // prettier-ignore
    assert.deepEqual(recorder.history('fast.sessions').at(-1), [null, 2]);
  });

  it('keeps the flap count after an unresponsive period, but not after a gap', () => {
    const flapsAfter = (seconds) => {
      reducer.onResponse('r2', null, seconds * S);
      reducer.onResponse('r2', [session('10.0.12.1')], (seconds + 1) * S);
      return recorder.get('fast.flaps["r2","r1"]');
    };
    assert.equal(flapsAfter(2), 0);
    reducer.onGap('r2');
    assert.deepEqual([flapsAfter(4), flapsAfter(6)], [null, null]);
  });

  for (const [response, expected] of [
    ['down', 'daemon-down'],
    [[session('10.0.12.1', { state: 'admin-down' })], 'admin-down'],
    [[], null],
  ]) {
    it(`reports the diagnostic ${expected} when the daemon gives none`, () => {
      reducer.onResponse('r2', response, 2 * S);
      assert.equal(recorder.get('fast.diagnostic["r2","r1"]'), expected);
    });
  }

  it('counts a removed session as missing until another replaces it', () => {
    reducer.onResponse('r1', [session('10.0.12.2')], 2 * S);
    assert.deepEqual(readTotals(), [1, false]);
    const successor = session('10.0.9.9', { name: 'on eth3', target: '10.0.9.9' });
    reducer.onResponse('r1', [session('10.0.12.2'), successor], 3 * S);
    assert.deepEqual(readTotals(), [2, true]);
  });
});

describe('BfdReducer with parallel links to one address', () => {
  it('counts the session on one link as missing while the other stays up', () => {
    const params = { nodes: ['r1'], poll: S };
    const recorder = new SignalRecorder(bfd.signals('fast', params, lab));
    const reducer = new BfdReducer('fast', params, lab, recorder.set);
    const sessionOn = (name) => session('10.0.9.9', { name, target: '10.0.9.9', interface: name });
    reducer.onResponse('r1', [sessionOn('eth2'), sessionOn('eth3')], S);
    reducer.onResponse('r1', [sessionOn('eth2')], 2 * S);
    assert.deepEqual(recorder.history('fast.up'), [[true, 1], [false, 2]]); // prettier-ignore
  });
});

import assert from 'node:assert/strict';
import { BfdReducer } from '../../../../src/observe/bfd/bfd-reducer.ts';
import { bfd } from '../../../../src/observe/bfd/bfd.ts';
import { addressSeen, Board, lab, S } from '../two-site-lab.ts';

const session = (neighbor, more = {}) => ({
  ...{ name: neighbor, neighbor, interface: '', state: 'up' },
  ...{ detectionTimeNs: S, diagnostic: 'none', ...more },
});

describe('BfdReducer', () => {
  let board, reducer;
  const whole = () => [board.get('fast.sessions'), board.get('fast.up')];
  beforeEach(() => {
    const params = { nodes: ['r1', 'r2'], poll: S };
    board = new Board(bfd.signals('fast', params, lab));
    reducer = new BfdReducer('fast', params, lab, board.set);
    reducer.onAddress(addressSeen(0, 'r1:eth2', '10.0.12.1/30'));
    reducer.onAddress(addressSeen(0, 'r2:eth2', '10.0.12.2/30'));
    reducer.onAnswer('r1', [session('10.0.12.2'), session('10.0.9.9')], S);
    reducer.onAnswer('r2', [session('10.0.12.1')], S);
  });

  it('counts a session while both ends have it, and flaps from ready on', () => {
    assert.deepEqual(whole(), [2, true]);
    reducer.onAnswer('r2', [session('10.0.12.1', { state: 'down' })], 2 * S);
    assert.deepEqual(whole(), [1, false]);
    reducer.forgetFlaps(3 * S);
    assert.deepEqual(board.history('fast.flaps["r2","r1"]'), [[0, 1], [1, 2], [0, 3]]); // prettier-ignore
  });

  it('misses a session that its daemon has removed, until another takes its place', () => {
    reducer.onAnswer('r1', [session('10.0.12.2')], 2 * S);
    assert.deepEqual(whole(), [1, false]);
    const successor = session('10.0.9.9', { name: 'on eth3', target: '10.0.9.9' });
    reducer.onAnswer('r1', [session('10.0.12.2'), successor], 3 * S);
    assert.deepEqual(whole(), [2, true]);
  });
});

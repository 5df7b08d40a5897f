import assert from 'node:assert/strict';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import {
  isolateSides,
  divideNodes,
  PARTITION_SHAPES,
  MIN_NODES_BY_SHAPE,
  restrictToReceivers,
  shuffleNodes,
} from '../../../../../src/plugins/fault/partition/partition-sides.ts';
import type { BlockedSenders } from '../../../../../src/plugins/fault/partition/partition-sides.ts';

const nodes = (n: number): readonly string[] => Array.from({ length: n }, (_, i) => `n${String(i + 1)}`);

/** Returns a line such as 'n1: n4 n5' for each node that has blocked senders. */
function formatBlocked(blocked: BlockedSenders): readonly string[] {
  return [...blocked]
    .filter(([, senders]) => senders.size > 0)
    .map(([receiver, senders]) => `${receiver}: ${[...senders].join(' ')}`);
}

const countReachable = (blocked: BlockedSenders, receiver: string): number =>
  blocked.size - (blocked.get(receiver)?.size ?? 0);

describe('partition shapes', () => {
  it('isolates groups from each other', () => {
    assert.deepEqual(formatBlocked(isolateSides([['n1'], ['n2', 'n3']])), ['n1: n2 n3', 'n2: n1', 'n3: n1']);
  });

  it('blocks only the named receivers in a one-way partition', () => {
    assert.deepEqual(formatBlocked(restrictToReceivers(isolateSides([['n1'], ['n2', 'n3']]), ['n1'])), ['n1: n2 n3']);
  });

  it('puts the extra node in the first half', () => {
    assert.deepEqual(formatBlocked(divideNodes(nodes(3), 'halves')), ['n1: n3', 'n2: n3', 'n3: n1 n2']);
  });

  it('cuts off the largest minority', () => {
    const minority = (n: number): number => n - countReachable(divideNodes(nodes(n), 'majority'), 'n1');
    assert.deepEqual([3, 4, 5, 6, 7].map(minority), [1, 1, 2, 2, 3]);
  });

  it('lets the bridge node reach both isolated halves', () => {
    const bridge = divideNodes(nodes(5), 'bridge');
    assert.deepEqual(formatBlocked(bridge), ['n1: n4 n5', 'n2: n4 n5', 'n4: n1 n2', 'n5: n1 n2']);
    assert.equal(countReachable(divideNodes(nodes(5), 'bridge', 'n1'), 'n1'), 5);
  });

  it('gives every node in a ring a different majority', () => {
    for (const n of [4, 5, 6, 7, 8, 9]) {
      const ring = divideNodes(nodes(n), 'ring');
      for (const node of nodes(n)) assert.ok(countReachable(ring, node) > n / 2, `${node} of ${String(n)}`);
      const views = [...ring.values()].map((senders) => [...senders].sort().join());
      assert.equal(new Set(views).size, n);
      for (const [receiver, senders] of ring) {
        for (const sender of senders) assert.ok(ring.get(sender)?.has(receiver), 'the block is symmetric');
      }
    }
  });

  it('partitions the minimum number of nodes, but not one fewer', () => {
    for (const into of PARTITION_SHAPES) {
      assert.ok(formatBlocked(divideNodes(nodes(MIN_NODES_BY_SHAPE[into]), into)).length > 0, into);
    }
    assert.deepEqual(formatBlocked(divideNodes(nodes(3), 'ring')), []);
    assert.deepEqual(formatBlocked(divideNodes(nodes(2), 'bridge')), []);
    assert.deepEqual(formatBlocked(divideNodes(nodes(2), 'majority')), []);
  });

  it('shuffles all nodes reproducibly', () => {
    const order = shuffleNodes(nodes(9), xoroshiro128plus(1));
    assert.deepEqual([...order].sort(), nodes(9));
    assert.notDeepEqual(order, nodes(9));
    assert.deepEqual(shuffleNodes(nodes(9), xoroshiro128plus(1)), order);
  });
});

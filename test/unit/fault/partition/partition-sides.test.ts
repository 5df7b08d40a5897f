import assert from 'node:assert/strict';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import {
  apart,
  divide,
  DIVISIONS,
  FEWEST,
  only,
  shuffled,
} from '../../../../src/fault/partition/partition-sides.ts';
import type { Deafness } from '../../../../src/fault/partition/partition-sides.ts';

const nodes = (n: number): readonly string[] =>
  Array.from({ length: n }, (_, i) => `n${String(i + 1)}`);

/** 'n1: n4 n5' for each that does not hear somebody */
function text(deafness: Deafness): readonly string[] {
  return [...deafness]
    .filter(([, unheard]) => unheard.size > 0)
    .map(([hearer, unheard]) => `${hearer}: ${[...unheard].join(' ')}`);
}

const hears = (deafness: Deafness, hearer: string): number =>
  deafness.size - (deafness.get(hearer)?.size ?? 0);

describe('partition shapes', () => {
  it('isolates groups from each other', () => {
    assert.deepEqual(text(apart([['n1'], ['n2', 'n3']])), ['n1: n2 n3', 'n2: n1', 'n3: n1']);
  });

  it('blocks only the named receivers in a one-way partition', () => {
    assert.deepEqual(text(only(apart([['n1'], ['n2', 'n3']]), ['n1'])), ['n1: n2 n3']);
  });

  it('puts the extra node in the first half', () => {
    assert.deepEqual(text(divide(nodes(3), 'halves')), ['n1: n3', 'n2: n3', 'n3: n1 n2']);
  });

  it('cuts off the largest minority', () => {
    const minority = (n: number): number => n - hears(divide(nodes(n), 'majority'), 'n1');
    assert.deepEqual([3, 4, 5, 6, 7].map(minority), [1, 1, 2, 2, 3]);
  });

  it('lets the bridge node reach both isolated halves', () => {
    const bridge = divide(nodes(5), 'bridge');
    assert.deepEqual(text(bridge), ['n1: n4 n5', 'n2: n4 n5', 'n4: n1 n2', 'n5: n1 n2']);
    assert.equal(hears(divide(nodes(5), 'bridge', 'n1'), 'n1'), 5);
  });

  it('gives every node in a ring a different majority', () => {
    for (const n of [4, 5, 6, 7, 8, 9]) {
      const ring = divide(nodes(n), 'ring');
      for (const node of nodes(n)) assert.ok(hears(ring, node) > n / 2, `${node} of ${String(n)}`);
      const views = [...ring.values()].map((unheard) => [...unheard].sort().join());
      // of an even number the two across from each other may be deaf to the same one only when n is 4
      assert.equal(new Set(views).size, n);
      for (const [hearer, unheard] of ring) {
        for (const speaker of unheard)
          assert.ok(ring.get(speaker)?.has(hearer), 'the block is symmetric');
      }
    }
  });

  it('partitions the minimum number of nodes, but not one fewer', () => {
    for (const into of DIVISIONS) {
      assert.ok(text(divide(nodes(FEWEST[into]), into)).length > 0, into);
    }
    assert.deepEqual(text(divide(nodes(3), 'ring')), []);
    assert.deepEqual(text(divide(nodes(2), 'bridge')), []);
    assert.deepEqual(text(divide(nodes(2), 'majority')), []);
  });

  it('shuffles all nodes reproducibly', () => {
    const order = shuffled(nodes(9), xoroshiro128plus(1));
    assert.deepEqual([...order].sort(), nodes(9));
    assert.notDeepEqual(order, nodes(9));
    assert.deepEqual(shuffled(nodes(9), xoroshiro128plus(1)), order);
  });
});

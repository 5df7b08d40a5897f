import assert from 'node:assert/strict';
import fc from 'fast-check';
import {
  ForwardingGraph,
  MEETS,
  NO_ROUTE,
} from '../../../../src/observe/routes/forwarding-graph.ts';

const NODES = ['a', 'b', 'c', 'd', 'e', 'f'];

/** Every way by itself, from the start. */
function walk(all, node, passed = []) {
  if (passed.includes(node)) return ['loop'];
  const { next, meets } = all.get(node) ?? NO_ROUTE;
  const own = { 0: 'delivered', [MEETS.DROP]: 'black-hole', [MEETS.UNKNOWN]: null }[meets];
  return [own, ...next.flatMap((each) => walk(all, each, [...passed, node]))];
}

function fateByWalk(all, node) {
  if ((all.get(node) ?? NO_ROUTE) === NO_ROUTE) return 'no-route';
  return [null, 'loop', 'black-hole', 'delivered'].find((fate) => walk(all, node).includes(fate));
}

describe('ForwardingGraph', () => {
  it('matches a walk of every path after each change, and returns all nodes whose outcome changed', () => {
    const forwarding = fc.record({
      next: fc.subarray(NODES, { maxLength: 2 }),
      meets: fc.constantFrom(0, 0, 0, 0, MEETS.DROP, MEETS.UNKNOWN),
    });
    const change = fc.tuple(fc.constantFrom(...NODES), fc.option(forwarding, { nil: NO_ROUTE }));
    const batches = fc.array(fc.array(change, { maxLength: 3 }), { minLength: 20 });
    const agrees = fc.property(batches, (each) => {
      const [graph, all] = [new ForwardingGraph(), new Map()];
      const told = new Map(NODES.map((node) => [node, 'no-route']));
      for (const batch of each) {
        for (const [node, to] of batch) all.set(node, to);
        for (const node of graph.set(batch)) told.set(node, graph.fate(node));
        assert.deepEqual(
          [...told.values()],
          NODES.map((node) => fateByWalk(all, node)),
        );
      }
    });
    fc.assert(agrees, { seed: 1, numRuns: 100 });
  });
});

import assert from 'node:assert/strict';
import fc from 'fast-check';
import { ForwardingGraph, PATH_PROBLEM, NO_ROUTE_FORWARDING } from '../../../../src/observe/routes/forwarding-graph.ts';

const NODES = ['a', 'b', 'c', 'd', 'e', 'f'];

/** Walks every path separately from the start, as a reference implementation. */
function walk(all, node, passed = []) {
  if (passed.includes(node)) return ['loop'];
  const { next, problems } = all.get(node) ?? NO_ROUTE_FORWARDING;
  const localOutcome = {
    0: 'delivered',
    [PATH_PROBLEM.DROP]: 'black-hole',
    [PATH_PROBLEM.UNKNOWN]: null,
  }[problems];
  return [localOutcome, ...next.flatMap((each) => walk(all, each, [...passed, node]))];
}

function getOutcomeByWalk(all, node) {
  if ((all.get(node) ?? NO_ROUTE_FORWARDING) === NO_ROUTE_FORWARDING) return 'no-route';
  return [null, 'loop', 'black-hole', 'delivered'].find((outcome) => walk(all, node).includes(outcome));
}

describe('ForwardingGraph', () => {
  it('matches a walk of every path after each change, and returns all nodes whose outcome changed', () => {
    const forwarding = fc.record({
      next: fc.subarray(NODES, { maxLength: 2 }),
      problems: fc.constantFrom(0, 0, 0, 0, PATH_PROBLEM.DROP, PATH_PROBLEM.UNKNOWN),
    });
    const change = fc.tuple(fc.constantFrom(...NODES), fc.option(forwarding, { nil: NO_ROUTE_FORWARDING }));
    const batches = fc.array(fc.array(change, { maxLength: 3 }), { minLength: 20 });
    const agrees = fc.property(batches, (each) => {
      const [graph, all] = [new ForwardingGraph(), new Map()];
      const reported = new Map(NODES.map((node) => [node, 'no-route']));
      for (const batch of each) {
        for (const [node, to] of batch) all.set(node, to);
        for (const node of graph.set(batch)) reported.set(node, graph.getOutcome(node));
        assert.deepEqual(
          [...reported.values()],
          NODES.map((node) => getOutcomeByWalk(all, node)),
        );
      }
    });
    fc.assert(agrees, { seed: 1, numRuns: 100 });
  });
});

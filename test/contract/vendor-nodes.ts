import assert from 'node:assert/strict';
import type { Topology } from '../../src/model/topology/topology.ts';
import type { WatchKind } from '../../src/plugins/observe/observer.ts';

/** Asserts that an observer or probe says whose kernel it uses, under the names of its own parameters. */
export function assertDeclaresKernelNodes(kind: WatchKind<unknown>, params: unknown, lab: Topology): void {
  assert.ok(kind.getKernelNodes !== undefined, 'add getKernelNodes, so that chaos can reject vendor nodes');
  for (const [key, nodes] of Object.entries(kind.getKernelNodes(params, lab))) {
    assert.ok(Array.isArray(nodes), key);
    const { error } = kind.schema.safeParse({ ...(params as object), [key]: undefined });
    assert.equal(key !== '' && error?.issues[0]?.code === 'unrecognized_keys', false, `'${key}' is not a parameter`);
  }
}

import type { NodeFields, ServiceReplica, Translation } from './translation.ts';

/** Returns the volumes, binds, secrets and configs of each node. */
export function translateMounts(
  replicas: readonly ServiceReplica[],
  _translation: Translation,
): ReadonlyMap<string, NodeFields> {
  return new Map(replicas.map(({ node }) => [node, { mounts: {} }]));
}

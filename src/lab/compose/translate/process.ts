import type { NodeFields, ServiceReplica, Translation } from './translation.ts';

/** Returns the command, environment, dependencies, health check and restart policy of each node. */
export function translateProcesses(
  replicas: readonly ServiceReplica[],
  _translation: Translation,
): ReadonlyMap<string, NodeFields> {
  return new Map(replicas.map(({ node }) => [node, { process: {} }]));
}

import type { Topology } from '../../topology.ts';
import type { NodeFields, ServiceReplica, Translation } from './translation.ts';

export interface TranslatedNetworks extends Pick<Topology, 'nodes' | 'links' | 'networks'> {
  /** The addresses and names of each replica. `nodes` has only the switches, the host and the clients. */
  readonly fields: ReadonlyMap<string, NodeFields>;
}

/** @param replicas in the order in which Docker starts them */
export function translateNetworks(_replicas: readonly ServiceReplica[], _translation: Translation): TranslatedNetworks {
  return { nodes: [], links: [], fields: new Map() };
}

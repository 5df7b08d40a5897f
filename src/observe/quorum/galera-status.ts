import type { QuorumMemberStatus } from './quorum-reducer.ts';

/** Status variables wsrep_*: a member in the primary component takes writes, and nobody leads it. */
export function parseGaleraStatus(status: ReadonlyMap<string, string>): QuorumMemberStatus | null {
  const id = status.get('wsrep_gcomm_uuid');
  const component = status.get('wsrep_cluster_status');
  if (id === undefined || component === undefined) return null;
  // 2^64 - 1 outside of a primary component: no such number
  const changes = Number(status.get('wsrep_cluster_conf_id'));
  const isServing = component === 'Primary' && status.get('wsrep_ready') === 'ON';
  const cluster = status.get('wsrep_cluster_state_uuid') ?? '';
  const addresses = status.get('wsrep_incoming_addresses') ?? '';
  const members = addresses.split(',');
  // the list and the rest are not renewed at the same moment
  const isListComplete = members.length === Number(status.get('wsrep_cluster_size'));
  const self = isListComplete ? members[Number(status.get('wsrep_local_index'))] : undefined;
  return {
    id,
    leader: isServing ? cluster : null,
    term: Number.isSafeInteger(changes) ? changes : 0,
    // one that has been cut in two, each half bootstrapped, counts its changes alike: members tell them apart
    view: {
      name: `${cluster} ${addresses}`,
      // an arbitrator has no address
      members: members.filter((address) => address !== ''),
      ...(self !== undefined && { self }),
    },
  };
}

import { unique } from '../../../base/collections/lists.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { isSameSinceTime } from '../../observe/clients/bird/bird-dialect.ts';
import { DEFAULT_VRF_NAME } from '../../observe/peer-resolver.ts';
import { execOrThrow } from '../../../lab/undo/node-actions.ts';
import { listBirdInstances, findBirdSocket, queryBirdOrThrow } from '../node/bird-runtime.ts';
import { runsFrrDaemon } from '../node/daemon-socket-runtime.ts';
import { VTYSH } from '../node/frr-config-runtime.ts';
import type { BgpSession } from '../../observe/bgp/bgp-reducer.ts';
import { parseBgpSessions, SHOW_NEIGHBORS, type FrrBgpSession } from '../../observe/bgp/frr-bgp.ts';
import { parseBirdSessions, type BirdBgpSession } from '../../observe/bgp/bird-bgp.ts';

/** Lists and resets the BGP sessions of a node, with the same interface for FRR and BIRD. */
export interface BgpDaemon<Session extends BgpSession = BgpSession> {
  /** Returns the sessions of all VRFs. */
  listSessions(): Promise<readonly Session[]>;
  reset(sessions: readonly Session[], resetAllNeighbors: boolean): Promise<void>;
  /** Returns false if the session went down and was established again between the two listings. */
  isSameConnection(a: Session, b: Session): boolean;
}

/**
 * Returns a client for the BGP daemon that runs in the node.
 * @throws if the node runs neither FRR's bgpd nor BIRD
 */
export function getBgpDaemon(node: StartedNode): BgpDaemon {
  if (runsFrrDaemon(node, 'bgpd')) return createFrrDaemon(node);
  if (findBirdSocket(node) !== undefined) return createBirdDaemon(node);
  throw new Error(`${node.name}: neither bgpd nor BIRD is running`);
}

function createFrrDaemon(node: StartedNode): BgpDaemon<FrrBgpSession> {
  return {
    async listSessions() {
      const sessions = parseBgpSessions((await execOrThrow(node, [...VTYSH, '-c', SHOW_NEIGHBORS])).stdout);
      if (sessions === undefined) throw new Error(`${node.name}: cannot parse bgpd's neighbor list`);
      return sessions;
    },
    async reset(sessions, resetAllNeighbors) {
      const commands = sessions.map(
        ({ neighbor: { vrf = DEFAULT_VRF_NAME }, host }) => `clear bgp vrf ${vrf} ${resetAllNeighbors ? '*' : host}`,
      );
      await execOrThrow(node, [...VTYSH, ...unique(commands).flatMap((command) => ['-c', command])]);
    },
    // A dynamic neighbor has no drop counter, but the TCP ports distinguish its new connection from the old one.
    isSameConnection: (a, b) => a.dropCount === b.dropCount && a.connection === b.connection,
  };
}

function createBirdDaemon(node: StartedNode): BgpDaemon<BirdBgpSession> {
  return {
    async listSessions() {
      const instances = (await listBirdInstances(node)).filter(({ type }) => type === 'BGP');
      return parseBirdSessions(instances.map(({ text }) => text).join('\n'));
    },
    async reset(sessions) {
      for (const { name } of sessions) await queryBirdOrThrow(node, `restart '${name}'`);
    },
    isSameConnection: (a, b) => isSameSinceTime(a.since, b.since),
  };
}

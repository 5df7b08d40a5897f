import { z } from 'zod';
import { unique } from '../../../base/collections/lists.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { isSameSinceTime } from '../../observe/clients/bird/bird-dialect.ts';
import { DEFAULT_VRF_NAME } from '../../observe/peer-resolver.ts';
import { execOrThrow } from '../../../lab/undo/node-actions.ts';
import { listBirdInstances, findBirdSocket, queryBirdOrThrow } from '../node/bird-runtime.ts';
import { runsFrrDaemon } from '../node/daemon-socket-runtime.ts';
import { VTYSH } from '../node/frr-config-runtime.ts';

export interface DaemonBgpSession {
  /** FRR's name for the neighbor, or the name of BIRD's protocol. Unique within a VRF. */
  readonly name: string;
  readonly vrf: string;
  readonly address: string;
  readonly isEstablished: boolean;
  /** Identifies the current connection. The value changes when the session goes down and is established again. */
  readonly connectionId: string;
}

/** Lists and resets the BGP sessions of a node, with the same interface for FRR and BIRD. */
export interface BgpDaemon {
  /** Returns the sessions of all VRFs. */
  listSessions(): Promise<readonly DaemonBgpSession[]>;
  reset(sessions: readonly DaemonBgpSession[], resetAllNeighbors: boolean): Promise<void>;
  isSameConnection(a: string, b: string): boolean;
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

const frrNeighborSchema = z.object({
  bgpState: z.string(),
  hostForeign: z.string().optional(),
  portLocal: z.number().optional(),
  portForeign: z.number().optional(),
  connectionsDropped: z.number(),
});
/** In FRR's output, each VRF object holds its ID and name (a number and a string) as well as its neighbors. */
const frrVrfsSchema = z.record(z.string(), z.record(z.string(), z.union([frrNeighborSchema, z.string(), z.number()])));

function createFrrDaemon(node: StartedNode): BgpDaemon {
  return {
    async listSessions() {
      const { stdout } = await execOrThrow(node, [...VTYSH, '-c', 'show bgp vrf all neighbors json']);
      const vrfs = frrVrfsSchema.safeParse(JSON.parse(stdout)).data;
      if (vrfs === undefined) throw new Error(`${node.name}: cannot parse bgpd's neighbor list`);
      return Object.entries(vrfs).flatMap(([vrf, neighbors]) =>
        Object.entries(neighbors).flatMap(([name, neighbor]) => {
          if (typeof neighbor !== 'object') return [];
          const { bgpState, hostForeign = 'Unknown', portLocal, portForeign, connectionsDropped } = neighbor;
          return {
            name,
            vrf,
            isEstablished: bgpState === 'Established',
            address: hostForeign === 'Unknown' ? name : hostForeign,
            // When a dynamic neighbor disconnects, bgpd deletes it together with its drop counter. The TCP ports still
            // distinguish the new connection from the old one.
            connectionId: [connectionsDropped, portLocal, portForeign].join(),
          };
        }),
      );
    },
    async reset(sessions, resetAllNeighbors) {
      const commands = sessions.map(({ vrf, name }) => `clear bgp vrf ${vrf} ${resetAllNeighbors ? '*' : name}`);
      await execOrThrow(node, [...VTYSH, ...unique(commands).flatMap((command) => ['-c', command])]);
    },
    isSameConnection: (a, b) => a === b,
  };
}

function createBirdDaemon(node: StartedNode): BgpDaemon {
  return {
    async listSessions() {
      return (await listBirdInstances(node)).flatMap(({ name, type, text }) => {
        // A protocol with a neighbor range has no session. It spawns a protocol for each neighbor.
        const address = /^\s+Neighbor address:\s+([^\s%]+)/mu.exec(text)?.[1];
        if (type !== 'BGP' || address === undefined) return [];
        return {
          name,
          address,
          vrf: /^\s+VRF:\s+(\S+)/mu.exec(text)?.[1] ?? DEFAULT_VRF_NAME,
          isEstablished: /^\s+BGP state:\s+Established/mu.test(text),
          connectionId: / up +(.*?) +Established/u.exec(text)?.[1] ?? '',
        };
      });
    },
    async reset(sessions) {
      for (const { name } of sessions) await queryBirdOrThrow(node, `restart '${name}'`);
    },
    isSameConnection: isSameSinceTime,
  };
}

import type { Redis } from 'ioredis';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { DaemonResponse, DaemonSession } from '../clients/daemon-session.ts';
import type { PollTarget } from '../clients/polled-daemon.ts';
import { RedisSession, orNullIfRejected } from '../clients/redis-session-runtime.ts';
import type { LoginSources } from '../clients/server-session-runtime.ts';
import { UnsupportedStateError } from '../unknown-reasons.ts';
import type { QuorumMemberStatus } from './member-status.ts';
import type { MonitoredServers, ServerClaim } from './monitored-servers.ts';
import { readSentinelField, toSentinelStatus } from './sentinel-status.ts';

/** Opens a session that queries a sentinel for its current master, and for whether it has the quorum for a failover. */
export function openSentinelSession(node: StartedNode, logins: LoginSources): DaemonSession<QuorumMemberStatus> {
  return new RedisSession(
    node,
    'sentinel',
    async (client) => {
      const masters = (await client.call('SENTINEL', 'MASTERS')) as readonly (readonly string[])[];
      const [master] = masters;
      if (master === undefined) return null;
      if (masters.length > 1) {
        throw new UnsupportedStateError('runs a sentinel that monitors several masters, and only one can be observed');
      }
      const name = readSentinelField(master, 'name');
      const otherSentinels = (await client.call('SENTINEL', 'SENTINELS', name)) as typeof masters;
      // Redis before 5 knows only this name of the command.
      const replicas = (await client.call('SENTINEL', 'SLAVES', name)) as typeof masters;
      // Use the address that clients get. During a promotion, SENTINEL MASTERS still shows the old master.
      const address = await client.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', name);
      return toSentinelStatus(node.name, {
        masterAddress: address as readonly [string, string],
        epoch: readSentinelField(master, 'config-epoch'),
        otherSentinels,
        replicas,
        id: (await orNullIfRejected(client.call('SENTINEL', 'MYID'))) as string | null,
        isQuorate: await isQuorate(client, name),
      });
    },
    logins,
  );
}

/** Returns a target that asks a node's Redis server for its role, once a sentinel has named that node. */
export function watchMonitoredServer(
  node: StartedNode,
  servers: MonitoredServers,
  logins: LoginSources,
): PollTarget<ServerClaim> {
  const readClaim = async (client: Redis): Promise<DaemonResponse<ServerClaim>> => ({
    isMaster: /^role:master/mu.test(await client.info('replication')),
  });
  const session = new RedisSession(node, 'server', readClaim, logins);
  return {
    node: node.name,
    session: {
      query: () => (servers.nodes.has(node.name) ? session.query() : Promise.resolve({})),
      cancelQuery: () => session.cancelQuery(),
      close: () => session.close(),
    },
    onResponse: (response) => servers.onResponse(node.name, response),
  };
}

async function isQuorate(client: Redis, master: string): Promise<boolean> {
  try {
    await client.call('SENTINEL', 'CKQUORUM', master);
    return true;
  } catch (error) {
    if (error instanceof Error && error.message.startsWith('NOQUORUM')) return false;
    throw error;
  }
}

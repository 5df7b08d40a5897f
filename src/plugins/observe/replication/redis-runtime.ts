import type { Redis } from 'ioredis';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { DaemonSession } from '../clients/daemon-session.ts';
import { RedisSession, orNullIfRejected } from '../clients/redis-session-runtime.ts';
import type { LoginSources } from '../clients/server-session-runtime.ts';
import { parseRedisInfo, toRedisServerStatus, RedisWriteDetector } from './redis-info.ts';
import type { ReplicationStatus } from './replication-status.ts';

/** All sections would cost twice the CPU time, mostly for the percentiles of each command's latency. */
const SECTIONS = ['server', 'persistence', 'replication', 'commandstats'];

/** Opens a session that queries a Redis server for its replication status, and for whether it has written data. */
export function openRedisSession(node: StartedNode, logins: LoginSources): DaemonSession<ReplicationStatus> {
  const writeDetector = new RedisWriteDetector();
  let lastClient: Redis | undefined;
  let writeCommands: ReadonlySet<string> | null = null;
  let sections: readonly string[] = [];
  return new RedisSession(
    node,
    'server',
    async (client) => {
      if (client !== lastClient) {
        // Before Redis 6, a server cannot list its write commands. Before Redis 7, INFO takes only one section.
        const names = (await orNullIfRejected(client.call('ACL', 'CAT', 'write'))) as readonly string[] | null;
        writeCommands = names && new Set(names);
        sections = (await orNullIfRejected(client.info(...SECTIONS))) === null ? ['all'] : SECTIONS;
        lastClient = client;
      }
      // One command gives consistent sections. A server that is over `maxmemory` would reject a transaction.
      const info = parseRedisInfo(await client.info(...sections));
      const status = toRedisServerStatus(info);
      return status && writeCommands ? { ...status, writeVersion: writeDetector.read(info, writeCommands) } : status;
    },
    logins,
  );
}

import { ReplyError, type Redis } from 'ioredis';
import type { StartedNode } from '../../lab/lab.ts';
import type { DaemonSession } from '../clients/daemon-session.ts';
import { RedisSession } from '../clients/redis-session-runtime.ts';
import { parseRedisInfo, toRedisServerStatus, RedisWriteDetector } from './redis-info.ts';
import type { ReplicationStatus } from './replication-status.ts';

/** A Redis server, asked how it replicates, and whether it has written anything. */
export function openRedis(node: StartedNode): DaemonSession<ReplicationStatus> {
  const writeDetector = new RedisWriteDetector();
  let lastClient: Redis | undefined;
  let writeCommands: ReadonlySet<string> | null = null;
  return new RedisSession(node, 'server', async (client) => {
    if (client !== lastClient) {
      writeCommands = await listWriteCommands(client);
      lastClient = client;
    }
    // of one moment
    const counterSections = writeCommands === null ? [] : ['server', 'persistence', 'commandstats'];
    const sections = ['replication', ...counterSections];
    const transaction = sections.reduce((multi, section) => multi.info(section), client.multi());
    const replies = (await transaction.exec()) ?? [];
    const info = parseRedisInfo(replies.map(([, text]) => String(text)).join('\n'));
    const status = toRedisServerStatus(info);
    return status && writeCommands
      ? { ...status, writes: writeDetector.read(info, writeCommands) }
      : status;
  });
}

/** null: it has no such list (Redis before 6) */
async function listWriteCommands(client: Redis): Promise<ReadonlySet<string> | null> {
  try {
    return new Set((await client.call('ACL', 'CAT', 'write')) as readonly string[]);
  } catch (error) {
    if (error instanceof ReplyError) return null;
    throw error;
  }
}

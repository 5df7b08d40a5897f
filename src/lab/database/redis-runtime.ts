import type { Socket } from 'node:net';
import { AbstractConnector, Redis, ReplyError } from 'ioredis';
import type { DatabaseAdapter, DatabaseSession } from './database.ts';

/**
 * The first word of an error is its code. An error reply means that the command was not applied, except for these
 * codes.
 */
const MAYBE_APPLIED_CODES = ['UNBLOCKED'];

/** The Redis client of the `ledger` probe. */
export const redisAdapter: DatabaseAdapter = {
  async open(socket, ledger, { password } = {}) {
    return createRedisSession(await connectRedis(socket, password), `chaos:${ledger}`);
  },
  classifyError(error) {
    if (!(error instanceof ReplyError)) return undefined;
    const [code = ''] = (error as Error).message.split(' ');
    return { told: MAYBE_APPLIED_CODES.includes(code) ? 'unknown' : 'failed', problem: code };
  },
};

export async function connectRedis(socket: Socket, password?: string): Promise<Redis> {
  /**
   * Makes the Redis client use the given socket. A socket that the library opened itself would not be in the network
   * namespace of the client's node.
   */
  class ExistingSocketConnector extends AbstractConnector {
    constructor() {
      super(0);
    }
    connect(): Promise<Socket> {
      this.stream = socket;
      return Promise.resolve(socket);
    }
  }
  const client = new Redis({
    Connector: ExistingSocketConnector,
    lazyConnect: true,
    protocol: 2,
    enableReadyCheck: false,
    enableOfflineQueue: false,
    disableClientInfo: true,
    maxRetriesPerRequest: 0,
    retryStrategy: () => null,
  });
  // Ignore connection errors here, because the pending command is rejected too.
  client.on('error', () => undefined);
  await client.connect();
  // The server may ignore the variable that has the password. If it needs another one, the first request fails.
  if (password) await client.auth(password).catch(() => undefined);
  return client;
}

export function createRedisSession(client: Redis, prefix: string): DatabaseSession {
  return {
    async append({ client: name, record }) {
      await client.rpush(`${prefix}:records`, `${name}/${record}`);
    },
    async write(register, value) {
      await client.set(`${prefix}:register:${register}`, value);
    },
    read: (register) => client.get(`${prefix}:register:${register}`),
    async records() {
      const entries = await client.lrange(`${prefix}:records`, 0, -1);
      return entries.map((text) => {
        const [name = '', record] = text.split('/');
        return { client: name, record: Number(record) };
      });
    },
    async removeData() {
      const keys = [`${prefix}:records`];
      const registers = client.scanStream({ match: `${prefix}:register:*`, count: 1000 });
      for await (const found of registers as AsyncIterable<string[]>) keys.push(...found);
      // Delete the keys one by one, because Redis Cluster stores them in different slots.
      for (const key of new Set(keys)) await client.del(key);
    },
    close() {
      client.disconnect();
    },
  };
}

import { ReplyError, type Redis } from 'ioredis';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { connectRedis, redisAdapter } from '../../../lab/database/redis-runtime.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { DaemonResponse } from './daemon-session.ts';
import { ServerSession, type LoginSources, type ServerProtocol } from './server-session-runtime.ts';

/** Queries a Redis or Valkey server, or a sentinel. */
export class RedisSession<T extends object> extends ServerSession<Redis, T> {
  constructor(
    node: StartedNode,
    mode: 'server' | 'sentinel',
    query: (client: Redis) => Promise<DaemonResponse<T>>,
    logins: LoginSources,
  ) {
    const protocol: ServerProtocol<Redis> = {
      software: mode === 'server' ? 'redis' : mode,
      logIn: connectRedis,
      classifyError: (error) => redisAdapter.classifyError(error),
      explainError: (error) => (error instanceof ReplyError ? { reason: errorMessage(error) } : undefined),
    };
    super(node, protocol, query, logins);
  }
}

/** Returns null if the server rejects the command, as an older version does. */
export function orNullIfRejected<T>(reply: Promise<T>): Promise<T | null> {
  return reply.catch((error: unknown) => {
    if (error instanceof ReplyError) return null;
    throw error;
  });
}

import { addAbortListener } from 'node:events';
import { Redis } from 'ioredis';
import { ChaosError, errorCode, errorMessage } from '../../base/errors/chaos-error.ts';
import { PASSWORD_VARIABLE, type QueueServer } from './queue-url.ts';
import { KEY_PREFIX } from './protocol.ts';

const CONNECT_TIMEOUT_MS = 10_000;
const RECONNECT_DELAY_MS = 500;
/** A connection that stays silent for this long after a command is replaced, for example after a firewall dropped it. */
const SILENCE_TIMEOUT_MS = 60_000;

/** The server cannot be reached at the moment. Unlike a wrong password or certificate, this may pass by itself. */
export class UnreachableError extends ChaosError {}

/**
 * Connects to the server of a queue. If the connection breaks later, it is restored, and commands wait for it.
 * @throws ChaosError 'cannot-run-here'
 */
export async function connectToQueue(server: QueueServer, signal?: AbortSignal): Promise<Redis> {
  signal?.throwIfAborted();
  const redis = new Redis({
    ...server.options,
    lazyConnect: true,
    // This check prints a warning of its own if INFO is not allowed, so it is enabled after `checkPermissions`.
    enableReadyCheck: false,
    // BullMQ requires this.
    maxRetriesPerRequest: null,
    retryStrategy: () => RECONNECT_DELAY_MS,
    connectTimeout: CONNECT_TIMEOUT_MS,
    socketTimeout: SILENCE_TIMEOUT_MS,
    // After a failover, the name leads to the new primary, but an open connection stays with the old one.
    reconnectOnError: ({ message }) => /\bREADONLY\b/u.test(message),
  });
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  // This listener stays, because ioredis prints an error that has no listener, together with its command.
  redis.on('error', reject);
  using _listener = signal && addAbortListener(signal, reject);
  using _timer = setTimeout(
    () => reject(new Error(`no answer within ${CONNECT_TIMEOUT_MS / 1e3} s`)),
    CONNECT_TIMEOUT_MS,
  );
  redis
    .connect()
    .then(() => checkPermissions(redis))
    .then(resolve, reject);
  try {
    await promise;
    redis.options.enableReadyCheck = true;
    return redis;
  } catch (error) {
    redis.disconnect();
    signal?.throwIfAborted();
    throw toQueueError(server, error);
  }
}

/** Tries the commands that an ACL most often denies. BullMQ needs INFO, and does all its work in scripts. */
async function checkPermissions(redis: Redis): Promise<void> {
  await redis.info('server');
  await redis.eval("return redis.call('exists', KEYS[1])", 1, `${KEY_PREFIX}:workers`);
}

/** Explains an error of the server or the connection. The cause is left out, because it can contain the password. */
export function toQueueError({ name, options }: QueueServer, error: unknown): ChaosError {
  if (error instanceof ChaosError) return error;
  const code = errorCode(error) ?? '';
  const [firstLine = ''] = (errorMessage(error) || code).split('\n');
  // A server that does not know a command repeats its arguments.
  const reason = firstLine.replace(/, with args beginning with.*/u, '');
  const fail = (problem: string, hint?: string): ChaosError =>
    new ChaosError('cannot-run-here', `the queue ${name} ${problem}`, { hint });
  if (reason.startsWith('NOAUTH'))
    return fail('needs a password', `set ${PASSWORD_VARIABLE}, or add ?password-file=FILE`);
  if (reason.startsWith('WRONGPASS')) return fail('rejected the user name or the password');
  if (reason.startsWith('NOPERM')) {
    return fail(`denied access: ${reason}`, `the user needs these ACL rules: ~${KEY_PREFIX}:* +@all -@dangerous +info`);
  }
  if (/^(?:CLUSTERDOWN|MOVED|CROSSSLOT)\b/u.test(reason)) return fail('is a Redis Cluster, which is not supported');
  if (reason.startsWith('OOM')) return fail('is out of memory', 'raise maxmemory on the server');
  if (/^(?:ERR|READONLY|MISCONF|DENIED|WRONGTYPE)\b/u.test(reason)) {
    return fail(`reported an error: ${reason}`);
  }
  if (/CERT|SSL|TLS|SIGNATURE|ISSUER/u.test(code)) {
    const detail = (error as { readonly reason?: string }).reason ?? reason;
    return fail(
      `failed the TLS handshake: ${detail}`,
      'the URL parameters ca, cert and key name the certificate files',
    );
  }
  const schemeHint =
    options.tls === undefined
      ? 'if the server uses TLS, start the URL with rediss://'
      : 'if the server requires a client certificate, add ?cert=FILE&key=FILE; if it does not use TLS, start the URL with redis://';
  const isOffline = ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH', 'ENETUNREACH'].includes(code);
  return new UnreachableError('cannot-run-here', `cannot reach the queue ${name}: ${reason}`, {
    hint: isOffline ? 'check that the server is running, and that it listens on this address' : schemeHint,
  });
}

/** Executes a pipeline or a transaction, and throws its first error. */
export async function execute(commands: ReturnType<Redis['multi']>): Promise<readonly unknown[]> {
  const replies = (await commands.exec()) ?? [];
  return replies.map(([error, value]) => {
    if (error !== null) throw error;
    return value;
  });
}

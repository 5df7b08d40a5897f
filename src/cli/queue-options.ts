import { isQueueUrl, parseQueueUrl, type QueueServer } from '../orchestration/queue/queue-url.ts';
import type { PositionalSpec } from './arguments.ts';
import type { Io } from './io.ts';
import { maskQueuePasswords } from '../base/errors/format-error.ts';

export const queueArgument = {
  name: 'url',
  about: 'the Redis or Valkey server: redis://HOST[:PORT], or rediss:// for TLS',
  required: true,
} as const satisfies PositionalSpec;

/** Parses a queue URL from the command line, and removes its password from the process list. */
export function readQueueUrl(url: string, io: Io): QueueServer {
  if (isQueueUrl(url) && url.includes('@')) process.title = process.argv.map(maskQueuePasswords).join(' ');
  return parseQueueUrl(url, io.env);
}

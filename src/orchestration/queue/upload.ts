import type { Redis } from 'ioredis';
import { errorMessage } from '../../base/errors/chaos-error.ts';
import { DATA_LIFETIME_MS } from './protocol.ts';

/** A part takes 4 s at 1 Mbit/s, which is well below the connection's timeout and the interval of lock renewals. */
const PART_BYTES = 512 * 1024;

/**
 * Stores a large value in parts. The server is silent while it receives a command, so one long command would look like a
 * dead connection, and would delay the heartbeats. The key appears only when the value is complete.
 * @param onPart runs with each further part
 */
export async function upload(redis: Redis, key: string, bytes: Buffer, onPart?: () => Promise<void>): Promise<void> {
  const partialKey = `${key}:partial`;
  try {
    while (!(await tryUpload(redis, key, partialKey, bytes, onPart)));
  } catch (error) {
    await redis.del(partialKey).catch(() => undefined);
    throw error;
  }
}

/** Returns false if the server has lost a part, or has got one twice because the connection was restored. */
async function tryUpload(
  redis: Redis,
  key: string,
  partialKey: string,
  bytes: Buffer,
  onPart?: () => Promise<void>,
): Promise<boolean> {
  await redis.set(partialKey, bytes.subarray(0, PART_BYTES), 'PX', DATA_LIFETIME_MS);
  for (let offset = PART_BYTES; offset < bytes.length; offset += PART_BYTES) {
    const part = bytes.subarray(offset, offset + PART_BYTES);
    const [length] = await Promise.all([
      redis.append(partialKey, part),
      redis.pexpire(partialKey, DATA_LIFETIME_MS),
      onPart?.(),
    ]);
    if (length !== offset + part.length) return false;
  }
  try {
    await redis.rename(partialKey, key);
    return true;
  } catch (error) {
    if (errorMessage(error).includes('no such key')) return false;
    throw error;
  }
}

import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { execute } from '../connection.ts';
import { batchKeys, createId, DATA_LIFETIME_MS, type JobAddress, type JobResult } from '../protocol.ts';
import { upload } from '../upload.ts';
import type { JobReply } from './job-order.ts';

const RETRY_DELAY_MS = 1000;
/** How often a result waits for the server to have memory again. Other results may be using it for a moment. */
const MAX_RETRIES = 10;

/**
 * Sends a result to the submitter. If the server has no memory for the run directory, the result goes without it.
 * BullMQ's return value is not used, because it is refused once the job's lock is lost. The submitter must see every
 * result of a run to compare them.
 */
export async function sendResult(
  redis: Redis,
  { batch, task }: JobAddress,
  worker: JobResult['worker'],
  { outcome, archive }: JobReply,
): Promise<void> {
  const keys = batchKeys(batch);
  const push = async (content: Pick<JobResult, 'outcome' | 'archive'>): Promise<void> => {
    const result: JobResult = { task, worker, ...content };
    await execute(redis.pipeline().rpush(keys.results, JSON.stringify(result)).pexpire(keys.results, DATA_LIFETIME_MS));
  };
  const pushWithArchive = async (bytes: Buffer): Promise<void> => {
    const id = createId();
    await upload(redis, keys.archive(id), bytes);
    await push({ outcome, archive: id }).catch(async (error: unknown) => {
      await redis.del(keys.archive(id));
      throw error;
    });
  };
  if (archive !== undefined && (await fitsInMemory(pushWithArchive(archive)))) return;
  const archiveProblem = 'the server has no memory for its directory; raise maxmemory';
  const content = { outcome: archive === undefined ? outcome : { ...outcome, archiveProblem } };
  for (let retry = 0; retry < MAX_RETRIES; retry++) {
    if (await fitsInMemory(push(content))) return;
    await sleep(RETRY_DELAY_MS);
  }
  await push(content);
}

async function fitsInMemory(command: Promise<void>): Promise<boolean> {
  try {
    await command;
    return true;
  } catch (error) {
    if (errorMessage(error).startsWith('OOM')) return false;
    throw error;
  }
}

import { connectToQueue, toQueueError } from './connection.ts';
import type { QueueServer } from './queue-url.ts';
import { batchRegistry, workerRegistry, type BatchRecord, type WorkerRecord } from './registry.ts';

/** The output of `chaos queue status --json`. */
export interface QueueStatus {
  readonly schema: 'chaos.queue/1';
  readonly queue: string;
  readonly workers: readonly WorkerRecord[];
  readonly batches: readonly BatchRecord[];
}

export async function readQueueStatus(server: QueueServer): Promise<QueueStatus> {
  const redis = await connectToQueue(server);
  const broken = new Promise<never>((_, reject) => redis.once('error', reject));
  try {
    const [workers, batches] = await Promise.race([
      Promise.all([workerRegistry.list(redis), batchRegistry.list(redis)]),
      broken,
    ]);
    return { schema: 'chaos.queue/1', queue: server.name, workers, batches };
  } catch (error) {
    throw toQueueError(server, error);
  } finally {
    redis.disconnect();
  }
}

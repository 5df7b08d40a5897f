import { Queue } from 'bullmq';
import type { Redis } from 'ioredis';
import { connectToQueue, execute } from '../connection.ts';
import { batchKeys, DATA_LIFETIME_MS, KEY_PREFIX, queueName, type QueueJob } from '../protocol.ts';
import type { QueueServer } from '../queue-url.ts';
import { batchRegistry, workerRegistry, type BatchRecord, type WorkerRecord } from '../registry.ts';
import type { SourcePack } from '../source-pack.ts';
import { upload } from '../upload.ts';

/** Workers discard the jobs of a batch whose submitter has been silent for this long. */
const BATCH_LIFETIME_MS = 60_000;
const RESULT_WAIT_S = 0.5;

const JOB_OPTIONS = {
  // An attempt fails if the process that runs the lab dies. A worker that dies uses up no attempt.
  attempts: 3,
  removeOnComplete: true,
  removeOnFail: { age: DATA_LIFETIME_MS / 1e3 },
  stackTraceLimit: 0,
} as const;

export type JobState = { readonly type: 'pending' | 'missing' } | { readonly type: 'failed'; readonly reason: string };

/** The submitter's commands to the server, for one batch. */
export class JobBoard {
  readonly #batch: string;
  readonly #keys: ReturnType<typeof batchKeys>;
  readonly #redis: Redis;
  /** A second connection, because waiting for a result blocks it. */
  readonly #reader: Redis;
  readonly #queue: Queue<QueueJob>;
  readonly #uploadedDigests = new Set<string>();
  /** The uploads in progress, by digest. */
  readonly #uploads = new Map<string, Promise<void>>();
  #record: BatchRecord | undefined;

  static async open(server: QueueServer, batch: string, buildId: string): Promise<JobBoard> {
    const redis = await connectToQueue(server);
    try {
      return new JobBoard(batch, buildId, redis, await connectToQueue(server));
    } catch (error) {
      redis.disconnect();
      throw error;
    }
  }

  private constructor(batch: string, buildId: string, redis: Redis, reader: Redis) {
    this.#batch = batch;
    this.#keys = batchKeys(batch);
    this.#redis = redis;
    this.#reader = reader;
    const options = { connection: redis, prefix: KEY_PREFIX, streams: { events: { maxLen: 100 } } };
    // The commands throw their errors, and the connection restores itself.
    this.#queue = new Queue<QueueJob>(queueName(buildId), options).on('error', () => undefined);
  }

  get isConnected(): boolean {
    return this.#redis.status === 'ready';
  }

  /** Renews the record of the batch, and returns all workers. */
  async announce(record: BatchRecord): Promise<readonly WorkerRecord[]> {
    this.#record = record;
    await this.#renewRecord();
    return await workerRegistry.list(this.#redis);
  }

  async #renewRecord(): Promise<void> {
    if (this.#record !== undefined) await batchRegistry.announce(this.#redis, this.#record, BATCH_LIFETIME_MS);
  }

  /** Renews the lifetime of the files, and uploads those that the server lacks. */
  async provideFiles(packs: ReadonlyMap<string, SourcePack>): Promise<void> {
    const renewals = this.#redis.pipeline();
    for (const digest of packs.keys()) renewals.pexpire(this.#keys.file(digest), DATA_LIFETIME_MS);
    const replies = await execute(renewals);
    for (const [digest, pack] of [...packs].filter((_, index) => replies[index] !== 1)) {
      this.#uploadedDigests.add(digest);
      // An upload can take longer than the record of the batch lives.
      await this.#uploads.getOrInsertComputed(digest, () =>
        upload(this.#redis, this.#keys.file(digest), pack, () => this.#renewRecord()).finally(() =>
          this.#uploads.delete(digest),
        ),
      );
    }
  }

  /** Adding a job that is still in the queue has no effect. */
  async addJob(jobId: string, job: QueueJob): Promise<void> {
    await this.#queue.add('run', job, { ...JOB_OPTIONS, jobId });
  }

  async getJobState(jobId: string): Promise<JobState> {
    const state = await this.#queue.getJobState(jobId);
    if (state !== 'failed') return { type: state === 'unknown' ? 'missing' : 'pending' };
    return { type: 'failed', reason: (await this.#queue.getJob(jobId))?.failedReason ?? 'no reason was given' };
  }

  /** Returns false if a worker is running the job. */
  async removeJob(jobId: string): Promise<boolean> {
    return (await this.#queue.remove(jobId)) === 1;
  }

  async takeResult(shouldWait: boolean): Promise<string | undefined> {
    const { results } = this.#keys;
    const text = shouldWait
      ? (await this.#reader.blpop(results, RESULT_WAIT_S))?.[1]
      : await this.#reader.lpop(results);
    return text ?? undefined;
  }

  /** Returns undefined if the server has lost the archive. */
  async takeArchive(id: string): Promise<Buffer | undefined> {
    const archive = await this.#reader.getBuffer(this.#keys.archive(id));
    await this.dropArchive(id);
    return archive ?? undefined;
  }

  async dropArchive(id: string): Promise<void> {
    await this.#reader.del(this.#keys.archive(id));
  }

  /** Removes the data of the batch, and tells the workers to stop its runs. */
  async endBatch(jobIds: readonly string[]): Promise<void> {
    const { ended, results, file } = this.#keys;
    this.#record = undefined;
    await this.#redis.set(ended, '', 'PX', BATCH_LIFETIME_MS);
    await batchRegistry.remove(this.#redis, this.#batch);
    await Promise.all(jobIds.map((jobId) => this.removeJob(jobId)));
    await this.#redis.del([results, ...[...this.#uploadedDigests].map(file)]);
  }

  disconnect(): void {
    this.#redis.disconnect();
    this.#reader.disconnect();
  }
}

import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { DelayedError, UnrecoverableError, WaitingError, Worker, type Job } from 'bullmq';
import type { Redis } from 'ioredis';
import { sum } from '../../../base/collections/lists.ts';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { getLocalBuild } from '../../remote/client/local-build.ts';
import type { Interrupts } from '../../runner/interrupts.ts';
import { connectToQueue, execute, toQueueError, UnreachableError } from '../connection.ts';
import {
  batchKeys,
  createId,
  jobAddressSchema,
  KEY_PREFIX,
  QUEUE_LIMITS,
  queueName,
  type JobAddress,
  type JobOutcome,
  type QueueJob,
} from '../protocol.ts';
import type { QueueServer } from '../queue-url.ts';
import { batchRegistry, formatBuild, workerRegistry, type WorkerRecord } from '../registry.ts';
import { checkJob, type JobPolicy } from './check-job.ts';
import { toFailedOutcome, type JobReply } from './job-order.ts';
import { JobRunner } from './job-runner.ts';
import { sendResult } from './send-result.ts';

export interface WorkerOptions {
  readonly server: QueueServer;
  readonly name: string;
  /** The number of parallel runs. */
  readonly jobs: number;
  /** The directory in which the worker creates its own directory. */
  readonly directory: string | undefined;
  /** The jobs of a worker that has been silent for this long go to other workers. */
  readonly heartbeatMs: number;
  readonly policy: JobPolicy;
  readonly environment: Environment;
  /** The first interrupt lets the current runs finish. The second one stops them, and returns them to the queue. */
  readonly interrupts: Interrupts;
  readonly log: (line: string) => void;
  readonly onJobEnd: (label: string, outcome: JobOutcome, elapsedMs: number) => void;
}

const RETRY_DELAY_MS = 1000;
const MAX_ANNOUNCE_INTERVAL_MS = 2000;
/** A job whose worker has died this often is given up, because it is probably the cause. */
const MAX_STALLED_COUNT = 10;
/** How long a stopping worker waits for the server after its last run. */
const CLOSE_TIMEOUT_MS = 5000;

/** Takes jobs from a queue until it is interrupted. */
export async function runWorker(options: WorkerOptions): Promise<void> {
  await using runner = new JobRunner(options.directory, options.policy, options.environment);
  const redis = await waitForServer(options);
  if (redis === undefined) return;
  try {
    await new QueueWorker(redis, runner, options).serve();
  } finally {
    redis.disconnect();
  }
}

/** A worker may start before its server, for example at boot. Returns undefined after an interrupt. */
async function waitForServer({ server, interrupts: { signal }, log }: WorkerOptions): Promise<Redis | undefined> {
  for (let attempt = 1; !signal.aborted; attempt++) {
    try {
      return await connectToQueue(server, signal);
    } catch (error) {
      if (error === signal.reason) break;
      if (!(error instanceof UnreachableError)) throw error;
      if (attempt === 1) log(`${error.message}; trying again until it answers (${error.hint ?? ''})`);
      await sleep(RETRY_DELAY_MS);
    }
  }
  return undefined;
}

/** BullMQ asks again without a pause if the server answers with an error, for example while it is read-only. */
class PatientWorker extends Worker {
  protected override async moveToActive(token: string, name?: string): Promise<Job> {
    try {
      return await super.moveToActive(token, name);
    } catch (error) {
      await sleep(RETRY_DELAY_MS);
      throw error;
    }
  }
}

interface ActiveRun {
  readonly job: QueueJob;
  readonly stop: AbortController;
  readonly ended: Promise<unknown>;
}

class QueueWorker {
  readonly #redis: Redis;
  readonly #runner: JobRunner;
  readonly #options: WorkerOptions;
  readonly #identity: Pick<WorkerRecord, 'id' | 'name' | 'version' | 'build'>;
  readonly #active = new Set<ActiveRun>();
  readonly #noticedBatches = new Set<string>();
  /** The jobs that this worker has passed on since its last run or pause. */
  readonly #passedJobIds = new Set<string | undefined>();
  #finishedCount = 0;
  #lastProblem: string | undefined;

  constructor(redis: Redis, runner: JobRunner, options: WorkerOptions) {
    const { version, id: build } = getLocalBuild();
    this.#redis = redis;
    this.#runner = runner;
    this.#options = options;
    this.#identity = { id: createId(), name: options.name, version, build };
  }

  async serve(): Promise<void> {
    const { server, name, jobs, heartbeatMs, interrupts, log } = this.#options;
    await this.#announce().catch((error: unknown) => Promise.reject(toQueueError(server, error)));
    const worker = new PatientWorker(queueName(this.#identity.build), (job, token) => this.#process(job, token), {
      connection: this.#redis,
      prefix: KEY_PREFIX,
      autorun: false,
      concurrency: jobs,
      lockDuration: heartbeatMs,
      lockRenewTime: Math.ceil(heartbeatMs / 3),
      stalledInterval: Math.ceil(heartbeatMs / 2),
      maxStalledCount: MAX_STALLED_COUNT,
      runRetryDelay: RETRY_DELAY_MS,
    });
    // BullMQ reports a lock that was lost with the server's data. The submitter repairs that.
    worker.on('error', () => undefined);
    await worker.waitUntilReady().catch((error: unknown) => Promise.reject(toQueueError(server, error)));
    worker.run().catch((error: unknown) => this.#logProblem(error));
    this.#redis.on('error', (error) => this.#logProblem(error));
    using _heartbeat = this.#startHeartbeat();
    log(`worker ${name} takes ${jobs} at a time from ${server.name}, with chaos ${formatBuild(this.#identity)}`);
    if (!interrupts.signal.aborted) await once(interrupts.signal, 'abort');
    await this.#stop(worker);
  }

  async #stop(worker: Worker): Promise<void> {
    const { interrupts, log } = this.#options;
    if (this.#active.size > 0) log('finishing the current runs (send the signal again to return them to the queue)');
    const closed = worker.close();
    const stopRuns = (): void => this.#active.forEach(({ stop }) => stop.abort());
    interrupts.listen({ onFirstInterrupt: () => undefined, onSecondInterrupt: stopRuns });
    while (this.#active.size > 0) await Promise.allSettled([...this.#active].map(({ ended }) => ended));
    // The results are sent by now, unless the server is down. In that case, the jobs go to other workers later.
    const end = closed.then(() => workerRegistry.remove(this.#redis, this.#identity.id));
    const timeout =
      this.#redis.status === 'ready' ? Math.max(CLOSE_TIMEOUT_MS, this.#options.heartbeatMs) : CLOSE_TIMEOUT_MS;
    await Promise.race([end.catch(() => undefined), sleep(timeout, undefined, { ref: false })]);
  }

  async #process(queued: Job, token: string | undefined): Promise<void> {
    const address = jobAddressSchema.safeParse(queued.data).data;
    if (address === undefined) {
      this.#options.log('discarded a job that was not created by chaos');
      throw new UnrecoverableError('invalid job');
    }
    const returnToQueue = async (): Promise<never> => {
      await queued.moveToWait(token);
      throw new WaitingError();
    };
    // If the batch or its files are gone, the job is dropped. A submitter that is still alive adds it again.
    if (!(await batchRegistry.has(this.#redis, address.batch))) return;
    if (address.excluded.includes(this.#identity.id)) return await this.#passOn(queued, token);
    this.#passedJobIds.clear();
    const startMs = performance.now();
    let job: QueueJob;
    try {
      job = checkJob(queued.data, this.#options.policy);
    } catch (error) {
      return await this.#reply(address, `job ${queued.id ?? ''}`, { outcome: toFailedOutcome(error) }, startMs);
    }
    const keys = job.files.map(({ digest }) => batchKeys(job.batch).file(digest));
    const packs = await this.#readFiles(keys);
    if (packs === undefined) return;
    if (this.#options.interrupts.signal.aborted) return await returnToQueue();
    const reply = await this.#run(job, packs);
    return reply === undefined ? await returnToQueue() : await this.#reply(address, job.label, reply, startMs);
  }

  /**
   * Moves a job that is for other workers to the end of the queue, which `moveToWait` does not do. If the job has come
   * around again, this worker has nothing else to do, and pauses so that another worker can take it.
   */
  async #passOn(queued: Job, token: string | undefined): Promise<never> {
    await queued.moveToDelayed(Date.now(), token);
    if (this.#passedJobIds.has(queued.id)) {
      await sleep(RETRY_DELAY_MS);
      this.#passedJobIds.clear();
    } else this.#passedJobIds.add(queued.id);
    throw new DelayedError();
  }

  /** Returns undefined if a file is missing. The sizes are checked first, so that a job cannot fill the memory. */
  async #readFiles(keys: readonly string[]): Promise<readonly Buffer[] | undefined> {
    if (keys.length === 0) return [];
    const sizes = (await execute(this.#redis.pipeline(keys.map((key) => ['strlen', key])))) as readonly number[];
    if (sum(sizes) > 2 * QUEUE_LIMITS.fileBytes) throw new UnrecoverableError('the files of the job are too large');
    const packs = await this.#redis.mgetBuffer([...keys]);
    return packs.every((pack) => pack !== null) ? packs : undefined;
  }

  /** Returns undefined if the run was stopped. */
  async #run(job: QueueJob, packs: readonly Buffer[]): Promise<JobReply | undefined> {
    const stop = new AbortController();
    const run = { job, stop, ended: this.#runner.run(job, packs, stop.signal) };
    this.#active.add(run);
    try {
      return await run.ended;
    } catch (error) {
      this.#options.log(`${job.label}: ${stop.signal.aborted ? 'stopped' : errorMessage(error)}`);
      if (stop.signal.aborted) return undefined;
      throw new Error(`worker ${this.#identity.name}: ${errorMessage(error)}`, { cause: error });
    } finally {
      this.#active.delete(run);
    }
  }

  async #reply(address: JobAddress, label: string, reply: JobReply, startMs: number): Promise<void> {
    const { id, name } = this.#identity;
    await sendResult(this.#redis, address, { id, name }, reply);
    if (reply.outcome.type === 'finished') this.#finishedCount += 1;
    this.#options.onJobEnd(label, reply.outcome, performance.now() - startMs);
  }

  #startHeartbeat(): Disposable {
    let isBusy = false;
    const beat = (): void => {
      if (isBusy) return;
      isBusy = true;
      this.#beat()
        .catch((error: unknown) => this.#logProblem(error))
        .finally(() => (isBusy = false));
    };
    this.#redis.on('ready', beat);
    return setInterval(beat, Math.min(MAX_ANNOUNCE_INTERVAL_MS, this.#options.heartbeatMs / 3));
  }

  async #beat(): Promise<void> {
    const { server, log } = this.#options;
    await this.#announce();
    if (this.#lastProblem !== undefined) log(`the queue ${server.name} works again`);
    this.#lastProblem = undefined;
    for (const { job, stop } of [...this.#active]) {
      if ((await this.#redis.exists(batchKeys(job.batch).ended)) === 1) stop.abort();
    }
    for (const batch of await batchRegistry.list(this.#redis)) {
      if (batch.build === this.#identity.build || this.#noticedBatches.has(batch.id)) continue;
      this.#noticedBatches.add(batch.id);
      const builds = `it needs chaos ${formatBuild(batch)}, but this worker has ${formatBuild(this.#identity)}`;
      log(`taking no runs of the batch from ${batch.name}: ${builds}`);
    }
  }

  #announce(): Promise<void> {
    const { jobs, interrupts, heartbeatMs } = this.#options;
    const running = [...this.#active].map(({ job }) => job.label);
    const state = { jobs, running, finished: this.#finishedCount, isStopping: interrupts.signal.aborted };
    return workerRegistry.announce(this.#redis, { ...this.#identity, ...state }, heartbeatMs);
  }

  #logProblem(error: unknown): void {
    const { message } = toQueueError(this.#options.server, error);
    if (message !== this.#lastProblem) this.#options.log(message);
    this.#lastProblem = message;
  }
}

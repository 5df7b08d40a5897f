import { resolve } from 'node:path';
import { z } from 'zod';
import { removeIfEmpty } from '../base/linux/fs/remove-tree.ts';
import type { BatchEvent, BatchResult } from '../orchestration/batch/events.ts';
import type { BatchRequest } from '../orchestration/batch/request.ts';
import { parseBatchRequest } from '../orchestration/batch/request-schema.ts';
import { ChaosError } from '../base/errors/chaos-error.ts';
import { createBatchDirectory } from '../orchestration/runner/directory/run-directory.ts';
import {
  callbackSchema,
  callerOptionsShape,
  parseOptions,
  SignalInterrupts,
  toLibraryError,
} from './call-arguments.ts';
import { hostNameSchema } from '../orchestration/remote/client/host-options.ts';

/** Options for {@link openBatch}. */
export interface OpenBatchOptions {
  /** The parent of the run directories. Default: a new directory in `reports/`. Name it again to resume a batch. */
  readonly out?: string | undefined;
  /** The number of parallel runs. Default: one per core, as far as memory allows. */
  readonly jobs?: number | undefined;
  /** Lab hosts that share the runs, as for `--on`. `jobs` then applies to each host. */
  readonly hosts?: readonly string[] | undefined;
  /** The URL of a queue, as for `--queue`. */
  readonly queue?: string | undefined;
  /** How often to repeat a run that a problem on the host made invalid. Default: 0. */
  readonly retries?: number | undefined;
  /** Stops the active runs, and cancels the others. */
  readonly signal?: AbortSignal | undefined;
  /** Receives messages about slow work, such as image builds. */
  readonly log?: ((line: string) => void) | undefined;
  readonly onEvent?: ((event: BatchEvent) => void) | undefined;
}

/** A batch that accepts requests until it is closed. */
export interface OpenBatch {
  /** The absolute path of the parent of the run directories. */
  readonly directory: string;
  /**
   * Runs a request when there is room. A run that cannot start gives a result too.
   * @throws ChaosError if the request is invalid, or its files have changed
   */
  submit(request: BatchRequest): Promise<BatchResult>;
  /** Yields the results in the order in which the runs end. It takes a request only when the previous one has started. */
  map(requests: AsyncIterable<BatchRequest> | Iterable<BatchRequest>): AsyncIterable<BatchResult>;
  /**
   * Waits for the submitted runs, and ends the batch.
   * @throws ChaosError if two workers of a queue disagreed about a run that was already returned as a pass, or if a burst
   * loss hit no packet with any seed
   */
  close(): Promise<void>;
}

const optionsSchema = z.strictObject({
  ...callerOptionsShape,
  jobs: z.int().min(1).optional(),
  hosts: z.array(hostNameSchema).default([]),
  queue: z.string().optional(),
  retries: z.int().min(0).default(0),
  onEvent: callbackSchema<BatchEvent>().optional(),
});

/**
 * Opens a batch, which schedules many runs in the same way as `chaos run`.
 *
 * ```ts
 * const batch = await openBatch();
 * for await (const result of batch.map(planRequests('flaky-wan.yml', { seeds: '1..100' }))) {
 *   console.log(result.label, result.type === 'finished' ? result.report.verdict.outcome : result.type);
 * }
 * await batch.close();
 * ```
 */
export async function openBatch(options: OpenBatchOptions = {}): Promise<OpenBatch> {
  try {
    return await open(parseOptions('openBatch()', optionsSchema, options));
  } catch (error) {
    throw toLibraryError('openBatch()', error);
  }
}

async function open(options: z.output<typeof optionsSchema>): Promise<OpenBatch> {
  const { out, retries, signal, onEvent, log = () => undefined } = options;
  const { Batch, connectExecutors, DistrustTracker, EffectTracker } = await import('./batch-parts.ts');
  const directory = resolve(createBatchDirectory(out));
  const removeUnusedDirectory = (): void => (out === undefined ? removeIfEmpty(directory) : undefined);
  const targets = await connectExecutors({ ...options, log }).catch((error: unknown) => {
    removeUnusedDirectory();
    throw error;
  });
  const { executors } = targets;
  const interrupts = new SignalInterrupts(signal);
  const caller = { environment: process.env, interrupts, log };
  const distrust = new DistrustTracker();
  const effects = new EffectTracker();
  const handleEvent = (event: BatchEvent): void => {
    // The tracker needs the event even if there is no listener.
    const revised = distrust.handleEvent(event);
    effects.handleEvent(event);
    onEvent?.(revised);
  };
  const invokedAt = new Date().toISOString();
  const batch = new Batch({ executors, caller, directory, retries, onEvent: handleEvent, invokedAt });
  let closing: Promise<void> | undefined;
  const check = (input: unknown): BatchRequest => {
    if (closing !== undefined) throw new ChaosError('usage', 'the batch is closed');
    return parseBatchRequest(input);
  };
  const close = async (): Promise<void> => {
    using _interrupts = interrupts;
    await using _targets = targets;
    await batch.finish();
    removeUnusedDirectory();
    distrust.checkPasses();
    effects.checkEffects();
  };
  return {
    directory,
    submit: async (request) => distrust.revise(await batch.submit(check(request))),
    map: (requests) => mapAsync(batch.map(mapAsync(requests, check)), (result) => distrust.revise(result)),
    close: () => (closing ??= close()),
  };
}

async function* mapAsync<T, U>(
  items: AsyncIterable<T> | Iterable<T>,
  convert: (item: T) => U,
): AsyncGenerator<U, void> {
  for await (const item of items) yield convert(item);
}

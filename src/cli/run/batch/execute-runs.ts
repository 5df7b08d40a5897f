import { getVariantKey } from '../../../results/history/variant-key.ts';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Batch } from '../../../orchestration/batch/batch.ts';
import type { BatchEvent, MissingResult } from '../../../orchestration/batch/events.ts';
import { createBatchRequest, type BatchRequest } from '../../../orchestration/batch/request.ts';
import type { ListedRun } from '../../../orchestration/runner/read/planned-runs.ts';
import { createCaller, type ProcessSignals } from '../../process-signals.ts';
import { OutcomeCollector, type RunOutcome } from '../output/outcomes.ts';
import { BatchPrinter, type PrinterContext } from '../progress/batch-printer.ts';
import { getKeepPolicy } from '../run-settings.ts';
import type { ShardedBatch } from '../shards/shard-file.ts';
import type { Executor } from '../../../orchestration/batch/executor.ts';

/** The runs of a command, with the executors for them. */
export interface OrderedRuns {
  readonly runs: readonly ListedRun[];
  /** The indexes of the runs, in the order in which they start. */
  readonly order: readonly number[];
  readonly executors: readonly Executor[];
  /** For `--shard`: the whole batch, of which the runs are a part. */
  readonly shardedBatch?: ShardedBatch | undefined;
}

interface BatchContext extends PrinterContext {
  readonly interrupts: ProcessSignals;
}

/** Feeds the runs of a command to a batch, and its events to the terminal. Returns one outcome for each run. */
export async function executeRuns(
  { runs, order, executors, shardedBatch }: OrderedRuns,
  context: BatchContext,
): Promise<readonly RunOutcome[]> {
  const { settings, interrupts, batchDirectory } = context;
  if (runs.length === 0) return [];
  const collector = new OutcomeCollector(runs, context);
  using printer = await BatchPrinter.open(runs.length, context);
  const onEvent = (event: BatchEvent): void => {
    collector.handleEvent(event);
    printer.handleEvent(event);
  };
  const batch = new Batch({
    executors,
    caller: createCaller(printer.io, interrupts),
    directory: batchDirectory,
    singleRunDirectory: settings.out,
    runCount: runs.length,
    retries: settings['retry-stalled'],
    invokedAt: new Date().toISOString(),
    batchId: settings['batch-id'],
    createProgress: ({ label }, run, nowMs) => printer.trackRun(label, run, nowMs),
    onEvent,
  });
  const keep = getKeepPolicy(settings);
  // A run can pass and still fail the gate, so each variant keeps one report until the gate has decided.
  // The gate for a shard comes only in the merge.
  const gated = shardedBatch?.runs ?? (settings.gate ? runs : []);
  const samples = new Set(new Map(gated.map((run) => [getVariantKey(run), run.name])).values());
  const createRequest = async ({ plan, label, name }: ListedRun): Promise<BatchRequest> =>
    createBatchRequest(await plan(), label, batchDirectory === undefined || samples.has(name) ? 'all' : keep);
  const reportMissing = ({ name, label }: ListedRun, stop: Pick<MissingResult, 'type' | 'error'>): void =>
    onEvent({ type: 'result', result: { key: '', name, label, ...stop } });

  async function* listRequests(): AsyncGenerator<BatchRequest, void> {
    for (const run of order.flatMap((index) => runs[index] ?? [])) {
      const request = await createRequest(run).catch((error: unknown) => {
        reportMissing(run, batch.stop ?? { type: 'rejected', error });
      });
      if (request !== undefined) yield request;
      else await nextTurn();
      if (batch.stop !== undefined) return;
    }
  }

  // A directory that the user named may contain runs from an earlier batch.
  if (settings.out !== undefined) {
    await batch.expect(runs.map((run) => ({ ...run, createRequest: () => createRequest(run) })));
  }
  await batch.runAll(listRequests());
  const { stop } = batch;
  if (stop !== undefined) for (const run of collector.listPending()) reportMissing(run, stop);
  printer.printLoss();
  return collector.getOutcomes();
}

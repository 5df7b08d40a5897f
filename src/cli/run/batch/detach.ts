import { formatCount } from '../../../check/format.ts';
import { ChaosError } from '../../../errors/chaos-error.ts';
import { groupBy } from '../../../collections/group-by.ts';
import type { LabHost } from '../../../remote/client/lab-host.ts';
import type { Caller } from '../../../runner/caller.ts';
import { withUniqueNames, type PlannedRun } from '../../../runner/read/planned-runs.ts';
import { formatDirectoryTimestamp } from '../../../runner/run-directory.ts';
import { combineExitCodes, EXIT } from '../../exit-code.ts';
import type { Io } from '../../io.ts';
import { createCaller, ProcessSignals } from '../../process-signals.ts';
import type { PlannedBatch, BatchRequest } from './plan-batch.ts';
import { printAndCaptureError, type RejectedScenario } from './rejected-scenario.ts';
import { toRunRequest } from './run-with-retries.ts';
import type { RunSettings } from '../run-settings.ts';
import { chooseConcurrency, chooseStartOrder } from './concurrency.ts';

/**
 * Options that control how results are printed and stored. For a detached job they are passed to `chaos attach`,
 * because a lab host must not decide which local files are written or removed.
 */
export const RESULT_OPTIONS = ['out', 'junit', 'summary', 'keep', 'json', 'verbose', 'allow-inconclusive'] as const;

/**
 * The fields of a planned run that are missing from its run request. The lab host stores them with the job for
 * `chaos attach`.
 */
export type PlannedRunMetadata = Pick<PlannedRun, 'label' | 'set' | 'images'>;

/** A rejected scenario in the format of the job file on the lab host. `said` is its error output. */
export type StoredRejectedScenario = Omit<RejectedScenario, 'errorOutput'> & {
  readonly said: string;
};

export function checkDetachOptions(settings: RunSettings): void {
  if (settings['pause-at'] !== undefined) {
    throw new ChaosError('usage', '--detach and --pause-at cannot be used together');
  }
  const option = RESULT_OPTIONS.find((name) => settings[name] !== undefined && settings[name] !== false);
  if (option === undefined) return;
  throw new ChaosError('usage', `--${option} cannot be used with --detach, which does not wait for results`, {
    hint: `pass --${option} to chaos attach instead`,
  });
}

/** Submits the runs to the lab host, and prints the job ID for `chaos attach`. */
export async function submitDetachedJob(batch: BatchRequest, host: LabHost, io: Io): Promise<number> {
  const { settings } = batch;
  using signals = new ProcessSignals();
  const caller = createCaller(io, signals);
  const { plannedRuns, rejected } = await filterRunnable(batch, host, caller, io);
  const code = combineExitCodes([EXIT.pass, ...rejected.map((rejection) => rejection.code)]);
  if (plannedRuns.length === 0) return code;
  const { connection, reports } = host;
  const now = new Date();
  const concurrency = chooseConcurrency(plannedRuns, settings, host.getMachineCapacity());
  const timestamp = formatDirectoryTimestamp(now);
  using channel = connection.open('detach', {
    id: plannedRuns.length === 1 ? `${timestamp}-${plannedRuns[0]!.name}` : timestamp,
    reports,
    order: chooseStartOrder(plannedRuns, concurrency),
    atOnce: concurrency,
    retries: settings['retry-stalled'],
    note: rejected.map(({ errorOutput, ...rest }): StoredRejectedScenario => ({
      ...rest,
      said: errorOutput,
    })),
  });
  for (const plannedRun of plannedRuns) {
    const { label, set, images } = plannedRun;
    const run = await host.uploadRunFiles(
      { ...toRunRequest(plannedRun, settings), invokedAt: now.toISOString() },
      caller,
    );
    signals.signal.throwIfAborted();
    channel.send({ asked: run, note: { label, set, images } satisfies PlannedRunMetadata });
    await channel.drained();
  }
  const id = await channel.next();
  io.out(`${id}\n`);
  if (!settings.quiet) {
    io.err(
      `${formatCount(plannedRuns.length, 'run')} submitted to ${connection.name}. To see the progress and results:\n  chaos attach ${id}${connection.commandSuffix}\n`,
    );
  }
  return code;
}

/** Rejects the scenarios that the lab host cannot run, so that the user finds out before disconnecting. */
async function filterRunnable(batch: BatchRequest, host: LabHost, caller: Caller, io: Io): Promise<PlannedBatch> {
  const plannedRuns: PlannedRun[] = [];
  const rejected = [...batch.rejected];
  for (const [file, scenarioRuns] of groupBy(batch.plannedRuns, ({ inputs }) => inputs.scenario.file)) {
    const firstRequest = toRunRequest(scenarioRuns[0]!, batch.settings);
    try {
      await host.connection.call('placement', await host.uploadRunFiles(firstRequest, caller));
      plannedRuns.push(...scenarioRuns);
    } catch (error) {
      if (host.connectionLost.aborted || caller.interrupts.receivedSignal !== undefined) throw error;
      io.err(`${file}:\n`);
      rejected.push({ scenario: firstRequest.plan.name, file, ...printAndCaptureError(error, io) });
    }
  }
  return { plannedRuns: withUniqueNames(plannedRuns), rejected };
}

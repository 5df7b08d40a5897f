import { formatCount } from '../../../base/text/format.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { openExecutors, type OpenExecutors } from '../../../orchestration/queue/client/open-executors.ts';
import { isQueueUrl } from '../../../orchestration/queue/queue-url.ts';
import type { LabHost } from '../../../orchestration/remote/client/lab-host.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import type { Io } from '../../io.ts';
import { readQueueUrl } from '../../queue-options.ts';
import { mayPauseOrKeepLab, type HoldSettings } from '../../../orchestration/batch/planning/hold-settings.ts';
import type { RunSettings } from '../run-settings.ts';
import { waitForKernelBuild } from './await-kernel.ts';
import type { PlannedBatch } from '../../../orchestration/batch/planning/check-runs.ts';
import { chooseJobs, countParallelRuns } from '../../../orchestration/batch/planning/concurrency.ts';

/** The machines that make the runs of a command. */
export interface RunTargets extends OpenExecutors {
  readonly isParallel: boolean;
  /** For example, '4 at a time on 2 lab hosts'. */
  readonly description: string;
}

export type QueueSettings = Partial<Pick<RunSettings, 'queue' | 'queue-timeout' | 'cross-check' | 'jobs'>>;

/** @throws ChaosError 'usage' for an invalid queue URL, or for options that do not work with or without a queue */
export function checkQueueOptions(settings: QueueSettings & HoldSettings & Pick<RunSettings, 'file'>, io: Io): void {
  if (settings.file.some(isQueueUrl)) {
    throw new ChaosError('usage', 'a queue URL is not a scenario', { hint: 'write --queue before the URL' });
  }
  if (settings.queue === undefined) {
    const option = (['queue-timeout', 'cross-check'] as const).find((name) => settings[name] !== undefined);
    if (option !== undefined) throw new ChaosError('usage', `--${option} requires --queue`);
    return;
  }
  readQueueUrl(settings.queue, io);
  if (mayPauseOrKeepLab(settings)) {
    throw new ChaosError('usage', '--pause-at and --keep-on-failure cannot be used with --queue');
  }
}

export async function openTargets(
  batch: PlannedBatch,
  settings: RunSettings,
  hosts: readonly LabHost[],
  io: Io,
): Promise<RunTargets> {
  const url = batch.runs.length > 0 ? settings.queue : undefined;
  const targets = await connectExecutors({ ...settings, queue: url, jobs: chooseJobs(settings) }, hosts, io);
  const { executors, queue } = targets;
  if (queue !== undefined) {
    // A single run has no other progress output.
    const isAlone = batch.runs.length === 1 && settings.shard === undefined;
    if (isAlone && !settings.quiet && !queue.lost.aborted) {
      io.err(`waiting for a worker of ${queue.name} to make the run\n`);
    }
    const slots = Math.min(queue.slotCount, settings.jobs ?? Infinity);
    const description = `${slots === 0 ? '' : `${slots} at a time `}through ${queue.name}`;
    return { ...targets, isParallel: settings.jobs !== 1, description };
  }
  const jobs = countParallelRuns(batch, executors);
  if (hosts.length === 0) await waitForKernelBuild(batch, settings, jobs, io);
  const hostCount = executors.filter(({ lost }) => lost?.aborted !== true).length;
  const description = `${jobs} at a time${hosts.length > 1 ? ` on ${formatCount(hostCount, 'lab host')}` : ''}`;
  return { ...targets, isParallel: jobs > 1, description };
}

/** Opens the executors that the command-line options select. */
export function connectExecutors(settings: QueueSettings, hosts: readonly LabHost[], io: Io): Promise<OpenExecutors> {
  const { queue, jobs, 'queue-timeout': timeoutNs, 'cross-check': crossCheckRatio } = settings;
  const timeoutMs = timeoutNs === undefined ? undefined : timeoutNs / NS_PER_MS;
  const server = queue === undefined ? undefined : readQueueUrl(queue, io);
  return openExecutors(server, hosts, { jobs, timeoutMs, crossCheckRatio });
}

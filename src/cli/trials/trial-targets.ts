import type { Executor } from '../../batch/executor.ts';
import { createRunnerExecutor } from '../../batch/runner-executor.ts';
import { getQueueTarget } from '../../queue/client/queue-target.ts';
import type { LabHosts } from '../../remote/client/lab-hosts.ts';
import type { TargetMachine } from '../../runner/read/read-lab.ts';
import { localRunner, type Runner } from '../../runner/run.ts';
import type { Io } from '../io.ts';
import { openQueue } from '../run/batch/run-targets.ts';

type TargetSettings = Parameters<typeof openQueue>[1] & {
  readonly queue: string | undefined;
  readonly jobs: number | undefined;
};

/** The places that make the generated runs. */
export interface TrialTargets extends AsyncDisposable {
  readonly executors: readonly Executor[];
}

/** Returns the machine for which lab files are read, or undefined for this machine. */
export function getTrialMachine(
  { queue }: TargetSettings,
  io: Io,
  hosts: LabHosts | undefined,
): TargetMachine | undefined {
  if (hosts?.all.every(({ connectionLost }) => connectionLost.aborted) === true)
    hosts.all[0]?.connectionLost.throwIfAborted();
  return queue === undefined ? hosts?.target : getQueueTarget(io.env);
}

export async function openTrialTargets(
  settings: TargetSettings,
  io: Io,
  hosts: LabHosts | undefined,
): Promise<TrialTargets> {
  const { queue, jobs } = settings;
  if (queue === undefined) {
    const runners: readonly Runner[] = hosts === undefined ? [localRunner] : hosts.all;
    const executors = runners.map((runner) => createRunnerExecutor(runner, jobs));
    return { executors, [Symbol.asyncDispose]: () => Promise.resolve() };
  }
  const targets = await openQueue(queue, settings, io);
  const lost = targets.executors[0]?.lost;
  if (lost?.aborted === true) await targets[Symbol.asyncDispose]();
  lost?.throwIfAborted();
  return targets;
}

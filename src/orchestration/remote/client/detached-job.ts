import assert from 'node:assert/strict';
import type { ListedRun } from '../../runner/read/planned-runs.ts';
import type { Caller, ProgressFactory } from '../../runner/caller.ts';
import type { RunRequest, FinishedRun, Runner } from '../../runner/run.ts';
import type { MachineCapacity } from '../../runner/machine-capacity.ts';
import type { JobSpec, JobRunSpec } from '../calls.ts';
import { followRemoteRun, requirePlainFileName } from './follow-run.ts';
import type { LabHost } from './lab-host.ts';

export type JobRun = Omit<ListedRun, 'label' | 'variant'> & Pick<JobRunSpec, 'note'>;

/**
 * A `Runner` for a detached job, which a lab host executes without a connected client. `run` does not start a run. It
 * shows the run's progress from the beginning, and waits if the run has not started yet.
 */
export class DetachedJob implements Runner {
  readonly name: string;
  readonly isDetached = true;
  readonly connectionLost: AbortSignal;
  readonly job: JobSpec;
  readonly runs: readonly JobRun[];
  readonly #host: LabHost;
  /** The next attempt to follow, keyed by run name. */
  readonly #nextAttemptByName: ReadonlyMap<string, { readonly run: number; attempt: number }>;

  /** Finds a job by ID. If the ID is undefined, the host must have exactly one job. */
  static async find(host: LabHost, id: string | undefined): Promise<DetachedJob> {
    using channel = host.connection.open('attach', id ?? null);
    const job = (await channel.next()) as JobSpec;
    requirePlainFileName(job.id);
    const runs: JobRun[] = [];
    for await (const spec of channel) {
      const { asked: request, note } = spec as JobRunSpec;
      const { name: scenario, file, seed } = request.plan;
      const [name, run] = [requirePlainFileName(request.name), runs.length];
      // A job can have thousands of runs, so their plans are fetched again when they are needed.
      const plan = async (): Promise<RunRequest> => {
        const { asked } = await host.connection.call('jobRun', { id: job.id, run });
        // With `home`, no path in the plan is taken for a local file.
        assert(asked.home !== undefined);
        return { ...asked, name, plan: { ...asked.plan, name: scenario } };
      };
      runs.push({ name, scenario: requirePlainFileName(scenario), file, seed, note, plan });
    }
    return new DetachedJob(host, job, runs);
  }

  private constructor(host: LabHost, job: JobSpec, runs: readonly JobRun[]) {
    this.name = host.name;
    this.#host = host;
    this.connectionLost = host.connectionLost;
    this.job = job;
    this.runs = runs;
    this.#nextAttemptByName = new Map(runs.map(({ name }, run) => [name, { run, attempt: 0 }]));
  }

  getMachineCapacity(): MachineCapacity {
    return this.#host.getMachineCapacity();
  }

  async run(
    { name }: RunRequest,
    caller: Caller,
    out: string | undefined,
    createProgress: ProgressFactory,
  ): Promise<FinishedRun> {
    const { connection } = this.#host;
    const next = this.#nextAttemptByName.get(name)!;
    using updates = connection.open('follow', { id: this.job.id, run: next.run, attempt: next.attempt++ });
    return await followRemoteRun(connection, updates, { caller, out, createProgress });
  }
}

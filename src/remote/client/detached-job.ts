import type { Caller, ProgressFactory } from '../../runner/caller.ts';
import type { RunRequest, FinishedRun, Runner } from '../../runner/run.ts';
import type { MachineCapacity } from '../../runner/scheduler.ts';
import type { JobSpec, JobRunSpec } from '../calls.ts';
import { followRemoteRun, requirePlainFileName } from './follow-run.ts';
import type { LabHost } from './lab-host.ts';

/**
 * A `Runner` for a detached job, which a lab host executes without a connected client. `run` does not start a run. It
 * shows the run's progress from the beginning, and waits if the run has not started yet.
 */
export class DetachedJob implements Runner {
  readonly isDetached = true;
  readonly connectionLost: AbortSignal;
  readonly job: JobSpec;
  readonly runs: readonly JobRunSpec[];
  readonly #host: LabHost;
  /** The next attempt to follow, keyed by run name. */
  readonly #nextAttemptByName: ReadonlyMap<string, { readonly run: number; attempt: number }>;

  /** Finds a job by ID. If the ID is undefined, the host must have exactly one job. */
  static async find(host: LabHost, id: string | undefined): Promise<DetachedJob> {
    using channel = host.connection.open('attach', id ?? null);
    const job = (await channel.next()) as JobSpec;
    const runs: JobRunSpec[] = [];
    for await (const run of channel) runs.push(run as JobRunSpec);
    for (const name of [job.id, ...runs.flatMap(({ asked: request }) => [request.name, request.plan.name])])
      requirePlainFileName(name);
    return new DetachedJob(host, job, runs);
  }

  private constructor(host: LabHost, job: JobSpec, runs: readonly JobRunSpec[]) {
    this.#host = host;
    this.connectionLost = host.connectionLost;
    this.job = job;
    this.runs = runs;
    this.#nextAttemptByName = new Map(runs.map(({ asked: request }, run) => [request.name, { run, attempt: 0 }]));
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

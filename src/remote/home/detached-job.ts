import type { Caller, Follow } from '../../runner/caller.ts';
import type { AskedRun, FinishedRun, Runner } from '../../runner/run.ts';
import type { Machine } from '../../runner/turns.ts';
import type { Job, JobRun } from '../calls.ts';
import { followRun, plainName } from './follow-run.ts';
import type { LabHost } from './lab-host.ts';

/** Runs that a lab host makes by itself. To ask for one is to follow it from its start, whenever that is or was. */
export class DetachedJob implements Runner {
  readonly isDetached = true;
  readonly lost: AbortSignal;
  readonly job: Job;
  readonly runs: readonly JobRun[];
  readonly #host: LabHost;
  /** by the names of runs: which is followed next */
  readonly #next: ReadonlyMap<string, { readonly run: number; attempt: number }>;

  /** @param id undefined: the only one */
  static async find(host: LabHost, id: string | undefined): Promise<DetachedJob> {
    using channel = host.connection.open('attach', id ?? null);
    const job = (await channel.next()) as Job;
    const runs: JobRun[] = [];
    for await (const run of channel) runs.push(run as JobRun);
    for (const name of [job.id, ...runs.flatMap(({ asked }) => [asked.name, asked.plan.name])])
      plainName(name);
    return new DetachedJob(host, job, runs);
  }

  private constructor(host: LabHost, job: Job, runs: readonly JobRun[]) {
    this.#host = host;
    this.lost = host.lost;
    this.job = job;
    this.runs = runs;
    this.#next = new Map(runs.map(({ asked }, run) => [asked.name, { run, attempt: 0 }]));
  }

  machine(): Machine {
    return this.#host.machine();
  }

  async run(
    { name }: AskedRun,
    caller: Caller,
    out: string | undefined,
    follow: Follow,
  ): Promise<FinishedRun> {
    const { connection } = this.#host;
    const next = this.#next.get(name)!;
    using news = connection.open('follow', {
      id: this.job.id,
      run: next.run,
      attempt: next.attempt++,
    });
    return await followRun(connection, news, { caller, out, follow });
  }
}

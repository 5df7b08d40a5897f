import { spawn } from 'node:child_process';
import {
  appendFileSync,
  createReadStream,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { ChaosError } from '../../errors.ts';
import { exists, ifThere } from '../../host/absent.ts';
import { isLocked } from '../../host/file-lock.ts';
import { isFull, writeNamed } from '../../host/full-disk.ts';
import { namesIn } from '../../host/names-in.ts';
import { isAlive, readProcess, type ProcessSeen } from '../../host/processes.ts';
import { nearName } from '../../scenario/near-name.ts';
import type { Job, JobRun, RunEnd, RunNews } from '../calls.ts';
import { linesOf } from '../lines.ts';
import { JOB_FILE, lockOf, scratchDirectories, type Scratch } from '../scratch.ts';
import { receivedError, type SentError } from '../sent-error.ts';

const LOOK_EVERY_MS = 100;
/** After its last run a job writes the page of all runs. */
const END_PATIENCE_MS = 10_000;

type Outcome = RunEnd | { readonly type: 'error'; readonly error: SentError };

interface JobFile {
  readonly job: Job;
  /** the process that does its runs */
  readonly worker: Pick<ProcessSeen, 'pid' | 'startTicks'>;
}

/** A detached job as its directory has it: job.json, N.json for each run, and of each attempt its news and its outcome. */
export class JobDirectory {
  readonly path: string;
  readonly job: Job;
  readonly #worker: JobFile['worker'];

  constructor(path: string) {
    this.path = path;
    const { job, worker } = this.#read<JobFile>(JOB_FILE);
    this.job = job;
    this.#worker = worker;
  }

  get goesOn(): boolean {
    // the lock knows of a restart of the machine, after which the numbers may be those of another process
    return isAlive(this.#worker) && isLocked(lockOf(this.path));
  }

  runAt(place: number): JobRun {
    return this.#read(`${place}.json`);
  }

  /** Gives what writes news down. A full disk ends them, and not the run, which has its own words for that. */
  journalOf(place: number, attempt: number): (news: RunNews) => void {
    let hasRoom = true;
    return (news) => {
      try {
        if (hasRoom)
          appendFileSync(
            join(this.path, `${place}-${attempt}.news`),
            `${JSON.stringify([Date.now(), news])}\n`,
          );
      } catch (error) {
        if (!isFull(error) || news.type === 'prepared') throw error;
        hasRoom = false;
      }
    };
  }

  /** Gives what writes it down, into space that is taken now: that the disk was full must not be lost for that reason. */
  outcomeOf(place: number, attempt: number): (outcome: Outcome) => void {
    const path = join(this.path, `${place}-${attempt}.outcome`);
    writeNamed(`${path}.new`, ' '.repeat(8192));
    return (outcome) => {
      writeNamed(`${path}.new`, JSON.stringify(outcome), { flag: 'r+' });
      renameSync(`${path}.new`, path);
    };
  }

  /** From the start of a run to its end, which is waited for. */
  async *newsOf(
    place: number,
    attempt: number,
    isWanted: () => boolean,
  ): AsyncGenerator<RunNews, void> {
    const name = `${place}-${attempt}`;
    const hasOutcome = (): boolean => exists(join(this.path, `${name}.outcome`));
    const grows = (): boolean => isWanted() && !hasOutcome() && this.goesOn;
    for await (const line of linesOf(tail(join(this.path, `${name}.news`), grows))) {
      const [atMs, news] = JSON.parse(line) as [number, RunNews];
      yield { ...news, ageMs: Date.now() - atMs };
    }
    if (!hasOutcome()) {
      throw new ChaosError(
        'cannot-run-here',
        `the job ${this.job.id} ended before this run finished: it was interrupted or killed, the disk was full, or the machine restarted`,
        {
          hint: 'if the job was killed at logout, set KillUserProcesses=no in logind.conf',
        },
      );
    }
    const outcome = this.#read<Outcome>(`${name}.outcome`);
    if (outcome.type === 'error') throw receivedError(outcome.error);
    yield outcome;
  }

  interrupt(): void {
    if (this.goesOn) process.kill(this.#worker.pid, 'SIGINT');
  }

  /** Unless it goes on, or a run of it is not among those that were fetched. */
  async forget(fetched: ReadonlySet<string>): Promise<boolean> {
    const untilMs = performance.now() + END_PATIENCE_MS;
    while (fetched.size > 0 && this.goesOn && performance.now() < untilMs)
      await sleep(LOOK_EVERY_MS);
    if (this.goesOn) return false;
    const isWaiting = namesIn(this.path)
      .filter((name) => name.endsWith('.outcome'))
      .map((name) => this.#read<Outcome>(name))
      .some(
        (outcome) =>
          outcome.type === 'end' && !fetched.has(outcome.directory) && exists(outcome.directory),
      );
    // what is left is scratch
    if (!isWaiting) rmSync(join(this.path, JOB_FILE), { force: true });
    return !isWaiting;
  }

  #read<T>(name: string): T {
    return JSON.parse(readFileSync(join(this.path, name), 'utf8')) as T;
  }
}

async function* tail(path: string, grows: () => boolean): AsyncGenerator<Buffer, void> {
  for (let start = 0; ; await sleep(LOOK_EVERY_MS)) {
    const isLast = !grows();
    const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    if (size > start) yield* createReadStream(path, { start, end: size - 1 });
    start = size;
    if (isLast) return;
  }
}

function allJobs(): readonly JobDirectory[] {
  return scratchDirectories()
    .flatMap((path) => ifThere([], () => new JobDirectory(path)))
    .sort((a, b) => a.job.id.localeCompare(b.job.id));
}

/** @param id null: the only one */
export function findJob(id: string | null): JobDirectory {
  const jobs = allJobs();
  const found = id === null && jobs.length === 1 ? jobs[0] : jobs.find(({ job }) => job.id === id);
  if (found !== undefined) return found;
  if (jobs.length === 0) {
    throw new ChaosError('not-found', 'there are no detached jobs', {
      hint: 'chaos run --detach FILE',
    });
  }
  const list = jobs
    .map(({ job, goesOn }) => `${job.id} (${goesOn ? 'running' : 'ended'})`)
    .join(', ');
  if (id === null)
    throw new ChaosError('usage', `there are several detached jobs: ${list}`, {
      hint: 'chaos attach ID',
    });
  const near = nearName(
    id,
    jobs.map(({ job }) => job.id),
  );
  throw new ChaosError('not-found', `there is no detached job ${id}; available jobs: ${list}`, {
    hint: near === undefined ? undefined : `did you mean ${near}?`,
  });
}

/** Hand the scratch directory, with the files that were sent, to a process that outlives the connection. Gives the job's id. */
export async function startJob(
  asked: Job,
  nextRun: () => Promise<JobRun>,
  scratch: Scratch,
): Promise<string> {
  const path = scratch.path();
  for (const place of asked.order.keys()) {
    writeNamed(join(path, `${place}.json`), JSON.stringify(await nextRun()));
  }
  const program = fileURLToPath(new URL('./job-main.js', import.meta.url));
  const child = spawn(process.execPath, [program, path], {
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore', scratch.lock()],
  });
  try {
    // it listens to signals by then
    await new Promise((resolve, reject) => {
      child.stdout?.once('data', resolve);
      child.once('error', reject).once('exit', () => reject(new Error('the job did not start')));
    });
    const { pid, startTicks } = readProcess(child.pid!)!;
    // two commands of one second differ in it
    const job = { ...asked, id: `${asked.id}-${path.slice(-4)}` };
    writeNamed(
      join(path, 'job.new'),
      JSON.stringify({ job, worker: { pid, startTicks } } satisfies JobFile),
    );
    renameSync(join(path, 'job.new'), join(path, JOB_FILE));
    return job.id;
  } finally {
    child.stdin?.end();
  }
}

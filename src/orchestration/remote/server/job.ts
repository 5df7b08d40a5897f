import { spawn } from 'node:child_process';
import { appendFileSync, createReadStream, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { exists, readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { isLocked } from '../../../base/linux/fs/file-lock.ts';
import { isDiskFull, writeFileWithPathInError } from '../../../base/linux/fs/full-disk.ts';
import { listDirectory } from '../../../base/linux/fs/list-directory.ts';
import { isAlive, readProcess, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import { didYouMean } from '../../../base/text/suggest-name.ts';
import type { JobSpec, JobRunSpec, RemoteRunEnd, RunUpdate } from '../calls.ts';
import { splitStreamLines } from '../lines.ts';
import { JOB_FILE, scratchLockPath, listScratchDirectories, type ScratchDirectory } from '../scratch.ts';
import { deserializeError, type SerializedError } from '../../runner/serialized-error.ts';

const POLL_INTERVAL_MS = 100;
/** The disk space that is reserved for the outcome of an attempt. */
const OUTCOME_BYTES = 8192;
/** How long to wait for the job process to exit. It still writes the dashboard after its last run. */
const EXIT_TIMEOUT_MS = 10_000;

type AttemptOutcome = RemoteRunEnd | { readonly type: 'error'; readonly error: SerializedError };

interface JobFile {
  readonly job: JobSpec;
  /** The process that executes the runs. */
  readonly worker: Pick<ProcessInfo, 'pid' | 'startTicks'>;
}

/**
 * The directory of a detached job. It holds job.json, N.json for each run, and the updates and outcome of each attempt.
 */
export class JobDirectory {
  readonly path: string;
  readonly job: JobSpec;
  readonly #worker: JobFile['worker'];

  constructor(path: string) {
    this.path = path;
    const { job, worker } = this.#read<JobFile>(JOB_FILE);
    this.job = job;
    this.#worker = worker;
  }

  get isRunning(): boolean {
    // The lock detects a reboot, after which the PID and start time may belong to another process.
    return isAlive(this.#worker) && isLocked(scratchLockPath(this.path));
  }

  readRun(index: number): JobRunSpec {
    return this.#read(`${index}.json`);
  }

  /**
   * Returns a function that appends updates to a file. A full disk stops the updates but not the run, which reports
   * that problem itself.
   */
  createUpdateWriter(index: number, attempt: number): (update: RunUpdate) => void {
    let hasSpace = true;
    return (update) => {
      try {
        if (hasSpace)
          appendFileSync(join(this.path, `${index}-${attempt}.news`), `${JSON.stringify([Date.now(), update])}\n`);
      } catch (error) {
        if (!isDiskFull(error) || update.type === 'prepared') throw error;
        hasSpace = false;
      }
    };
  }

  /**
   * Returns a function that writes the outcome. The space is reserved now, so that a "disk full" error can still be
   * recorded.
   */
  createOutcomeWriter(index: number, attempt: number): (outcome: AttemptOutcome) => void {
    const path = join(this.path, `${index}-${attempt}.outcome`);
    writeFileWithPathInError(`${path}.new`, ' '.repeat(OUTCOME_BYTES));
    return (outcome) => {
      writeFileWithPathInError(`${path}.new`, JSON.stringify(outcome), { flag: 'r+' });
      renameSync(`${path}.new`, path);
    };
  }

  /** Yields all updates of a run from its start, and waits for new ones until it ends. */
  async *followUpdates(index: number, attempt: number, hasReader: () => boolean): AsyncGenerator<RunUpdate, void> {
    const name = `${index}-${attempt}`;
    const hasOutcome = (): boolean => exists(join(this.path, `${name}.outcome`));
    const isGrowing = (): boolean => hasReader() && !hasOutcome() && this.isRunning;
    for await (const line of splitStreamLines(tailFile(join(this.path, `${name}.news`), isGrowing))) {
      const [atMs, update] = JSON.parse(line) as [number, RunUpdate];
      yield { ...update, ageMs: Date.now() - atMs };
    }
    if (!hasOutcome()) {
      throw new ChaosError(
        'cannot-run-here',
        `the job ${this.job.id} ended before this run finished: it was interrupted or killed, the disk was full, or the machine restarted`,
        { hint: 'if the job was killed at logout, set KillUserProcesses=no in logind.conf' },
      );
    }
    const outcome = this.#read<AttemptOutcome>(`${name}.outcome`);
    if (outcome.type === 'error') throw deserializeError(outcome.error);
    yield outcome;
  }

  interrupt(): void {
    if (this.isRunning) process.kill(this.#worker.pid, 'SIGINT');
  }

  /** Removes the job, unless it is still running or has a run that was not fetched. Returns whether it did. */
  async removeIfDone(downloadedDirectories: ReadonlySet<string>): Promise<boolean> {
    const deadlineMs = performance.now() + EXIT_TIMEOUT_MS;
    while (downloadedDirectories.size > 0 && this.isRunning && performance.now() < deadlineMs)
      await sleep(POLL_INTERVAL_MS);
    if (this.isRunning) return false;
    const hasUnfetchedRun = listDirectory(this.path)
      .filter((name) => name.endsWith('.outcome'))
      .map((name) => this.#read<AttemptOutcome>(name))
      .some(
        (outcome) =>
          outcome.type === 'end' && !downloadedDirectories.has(outcome.directory) && exists(outcome.directory),
      );
    // Without the job file, the directory is cleaned up like any scratch directory.
    if (!hasUnfetchedRun) rmSync(join(this.path, JOB_FILE), { force: true });
    return !hasUnfetchedRun;
  }

  #read<T>(name: string): T {
    return JSON.parse(readFileSync(join(this.path, name), 'utf8')) as T;
  }
}

async function* tailFile(path: string, isGrowing: () => boolean): AsyncGenerator<Buffer, void> {
  for (let start = 0; ; await sleep(POLL_INTERVAL_MS)) {
    const isLast = !isGrowing();
    const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    if (size > start) yield* createReadStream(path, { start, end: size - 1 });
    start = size;
    if (isLast) return;
  }
}

function listJobs(): readonly JobDirectory[] {
  return listScratchDirectories()
    .flatMap((path) => readOrDefault([], () => new JobDirectory(path)))
    .sort((a, b) => a.job.id.localeCompare(b.job.id));
}

/** Finds a job by ID. If the ID is null, there must be exactly one job. */
export function findJob(id: string | null): JobDirectory {
  const jobs = listJobs();
  const found = id === null && jobs.length === 1 ? jobs[0] : jobs.find(({ job }) => job.id === id);
  if (found !== undefined) return found;
  if (jobs.length === 0) {
    throw new ChaosError('not-found', 'there are no detached jobs', { hint: 'run: chaos run --detach FILE' });
  }
  const list = jobs.map(({ job, isRunning }) => `${job.id} (${isRunning ? 'running' : 'ended'})`).join(', ');
  if (id === null)
    throw new ChaosError('usage', `there are several detached jobs: ${list}`, { hint: 'run: chaos attach ID' });
  const ids = jobs.map(({ job }) => job.id);
  throw new ChaosError('not-found', `there is no detached job ${id}; available jobs: ${list}`, {
    hint: didYouMean(id, ids),
  });
}

/**
 * Starts a detached job in a process that outlives the connection. That process takes over the scratch directory with
 * the uploaded files. Returns the job ID.
 */
export async function startJob(
  spec: JobSpec,
  nextRun: () => Promise<JobRunSpec>,
  scratch: ScratchDirectory,
): Promise<string> {
  const path = scratch.path();
  for (const index of spec.order.keys()) {
    writeFileWithPathInError(join(path, `${index}.json`), JSON.stringify(await nextRun()));
  }
  const program = fileURLToPath(new URL('./job-main.js', import.meta.url));
  const child = spawn(process.execPath, [program, path], {
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore', scratch.getLockFd()],
  });
  try {
    // The first output means that the process has installed its signal handlers.
    await new Promise((resolve, reject) => {
      child.stdout?.once('data', resolve);
      child.once('error', reject).once('exit', () => reject(new Error('the job did not start')));
    });
    const { pid, startTicks } = readProcess(child.pid!)!;
    // The suffix distinguishes jobs that start in the same second.
    const job = { ...spec, id: `${spec.id}-${path.slice(-4)}` };
    const jobFile: JobFile = { job, worker: { pid, startTicks } };
    writeFileWithPathInError(join(path, 'job.new'), JSON.stringify(jobFile));
    renameSync(join(path, 'job.new'), join(path, JOB_FILE));
    return job.id;
  } finally {
    child.stdin?.end();
  }
}

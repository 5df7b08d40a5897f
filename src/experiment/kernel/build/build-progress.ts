import { chmodSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { processTreeCpuMs, isAlive, readProcess } from '../../../base/linux/process/processes.ts';
import { BuildTimeEstimator } from './build-estimator.ts';
import { kernelCacheDirectories } from '../package-paths.ts';
import { kernelRecipeDigest, type KernelConfig } from '../recipe.ts';

const SCHEMA = 'chaos.kernel-progress/1';

/** Receives the progress of a kernel build, in the process that started it or in one that waits for it. */
export interface BuildListener {
  /** Receives a one-line description of the current step. */
  readonly onStep: (line: string) => void;
  /** Receives the completed fraction of the longest step (0 to 1) and the remaining time, about once a second. */
  readonly onProgress?: (done: number, leftMs?: number) => void;
}

/**
 * The content of progress.json in a kernel cache. The file exists during a build, and remains if the build is killed.
 * `doing` describes the current step, `share` is the completed fraction (0 to 1), and `leftMs` is the estimated
 * remaining time.
 */
export interface BuildProgress {
  readonly schema: typeof SCHEMA;
  /** The digest of the configuration and patches of the kernel that is being built. */
  readonly recipe: string;
  readonly pid: number;
  readonly startTicks: string;
  readonly doing: string;
  readonly share?: number;
  readonly leftMs?: number;
  /** A heartbeat counter, which increases with every write. */
  readonly beat: number;
}

export interface RunningBuild {
  readonly cache: string;
  readonly progress: BuildProgress;
}

const PROGRESS_FILE = 'progress.json';
const HEARTBEAT_MS = 1000;

/** A build that is silent for this long is stopped or hung, so runs stop waiting for it. */
const MAX_MISSED_HEARTBEATS = 60;

/** Writes a build's progress to a file, adds a time estimate, and notifies the listener. */
export class BuildReporter implements Disposable {
  readonly #path: string;
  readonly #listener: BuildListener;
  readonly #estimator = new BuildTimeEstimator();
  readonly #timer: NodeJS.Timeout;
  #state: BuildProgress;

  constructor(cache: string, recipe: string, listener: BuildListener) {
    this.#path = join(cache, PROGRESS_FILE);
    this.#listener = listener;
    const { pid } = process;
    const startTicks = readProcess(pid)?.startTicks ?? '';
    this.#state = { schema: SCHEMA, recipe, pid, startTicks, doing: 'starting', beat: 0 };
    this.#write({});
    this.#timer = setInterval(() => this.#heartbeat(), HEARTBEAT_MS);
    this.#timer.unref();
  }

  readonly onStep = (doing: string): void => {
    this.#write({ doing });
    this.#listener.onStep(doing);
  };

  readonly onProgress = (share: number): void => {
    this.#state = { ...this.#state, share };
    if (share === 1) this.#heartbeat();
  };

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    rmSync(this.#path, { force: true });
  }

  #heartbeat(): void {
    const { share } = this.#state;
    if (share === undefined) {
      this.#write({});
      return;
    }
    this.#estimator.add({ atMs: performance.now(), cpuMs: processTreeCpuMs(process.pid), fraction: share });
    const { remainingMs } = this.#estimator;
    this.#write(remainingMs === undefined ? {} : { leftMs: remainingMs });
    this.#listener.onProgress?.(share, remainingMs);
  }

  /** Writes atomically. The file is world-readable, because any user who runs a scenario may wait for the build. */
  #write(update: Partial<BuildProgress>): void {
    this.#state = { ...this.#state, ...update, beat: this.#state.beat + 1 };
    const temporary = `${this.#path}.new`;
    try {
      writeFileSync(temporary, JSON.stringify(this.#state));
      chmodSync(temporary, 0o644);
      renameSync(temporary, this.#path);
    } catch {
      // Ignore write errors. A cause such as a full disk also fails the build step, which reports it.
    }
  }
}

/** Returns the progress of the running build in this cache, or undefined if there is none or it was killed. */
export function readBuildProgress(cache: string): BuildProgress | undefined {
  const text = readOrDefault('null', () => readFileSync(join(cache, PROGRESS_FILE), 'utf8'));
  const progress = JSON.parse(text) as BuildProgress | null;
  return progress?.schema === SCHEMA && isAlive(progress) ? progress : undefined;
}

/** Searches the kernel caches for a running build of this version's kernel. */
export function findRunningBuild(config?: KernelConfig): RunningBuild | undefined {
  const recipe = kernelRecipeDigest(config);
  for (const cache of kernelCacheDirectories()) {
    const progress = readBuildProgress(cache);
    if (progress?.recipe === recipe) return { cache, progress };
  }
  return undefined;
}

/** Forwards the progress of any build in this cache, until `signal` is aborted. */
export async function followBuilds(cache: string, listener: BuildListener, signal: AbortSignal): Promise<void> {
  const report = createProgressForwarder(listener);
  while (!signal.aborted) {
    report(readBuildProgress(cache));
    await sleep(HEARTBEAT_MS, undefined, { ref: false });
  }
}

/** Forwards the progress of the running build until it ends. Returns 'silent' if it reports nothing for a minute. */
export async function waitForBuild(cache: string, listener: BuildListener): Promise<'ended' | 'silent'> {
  const report = createProgressForwarder(listener);
  let lastHeartbeat = -1;
  for (let missed = 0; missed < MAX_MISSED_HEARTBEATS; missed++) {
    const current = readBuildProgress(cache);
    if (current === undefined) return 'ended';
    report(current);
    if (current.beat !== lastHeartbeat) missed = 0;
    lastHeartbeat = current.beat;
    await sleep(HEARTBEAT_MS);
  }
  return 'silent';
}

function createProgressForwarder({ onStep, onProgress }: BuildListener): (current: BuildProgress | undefined) => void {
  let doing = '';
  return (current) => {
    if (current === undefined) return;
    if (current.doing !== doing) onStep(current.doing);
    doing = current.doing;
    if (current.share !== undefined) onProgress?.(current.share, current.leftMs);
  };
}

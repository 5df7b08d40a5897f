import { chmodSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readOrDefault } from '../linux/fs/read-or-default.ts';
import { processTreeCpuMs, isAlive, readProcess } from '../linux/process/processes.ts';
import { BuildTimeEstimator } from './build-estimator.ts';
import { kernelCaches } from './package-paths.ts';
import { kernelRecipeDigest, type KernelConfig } from './recipe.ts';

const SCHEMA = 'chaos.kernel-progress/1';

/** What a kernel build says of itself, to whoever has started it and to whoever waits for it. */
export interface BuildListener {
  /** one line for people about what is being done */
  readonly progress: (line: string) => void;
  /** how much of the longest step is done, 0 to 1, and how long the rest will take; about once a second */
  readonly fraction?: (done: number, leftMs?: number) => void;
}

/** The file beside the lock of a cache, while a build goes on there; also of one that was killed. */
export interface BuildProgress {
  readonly schema: typeof SCHEMA;
  /** of the kernel that is made */
  readonly recipe: string;
  readonly pid: number;
  readonly startTicks: string;
  readonly doing: string;
  readonly share?: number;
  readonly leftMs?: number;
  /** grows with every writing */
  readonly beat: number;
}

export interface RunningBuild {
  readonly cache: string;
  readonly progress: BuildProgress;
}

const FILE = 'progress.json';
const HEARTBEAT_MS = 1000;

/** One that says nothing for so long is stopped or hangs, and no run waits for it. */
const MAX_MISSED_HEARTBEATS = 60;

/** Writes down what a build says of itself, adds how long it will take, and tells the listener. */
export class BuildReporter implements Disposable {
  readonly #path: string;
  readonly #listener: BuildListener;
  readonly #estimator = new BuildTimeEstimator();
  readonly #timer: NodeJS.Timeout;
  #state: BuildProgress;

  constructor(cache: string, recipe: string, listener: BuildListener) {
    this.#path = join(cache, FILE);
    this.#listener = listener;
    const { pid } = process;
    const startTicks = readProcess(pid)?.startTicks ?? '';
    this.#state = { schema: SCHEMA, recipe, pid, startTicks, doing: 'starting', beat: 0 };
    this.#write({});
    this.#timer = setInterval(() => this.#beat(), HEARTBEAT_MS);
    this.#timer.unref();
  }

  readonly progress = (doing: string): void => {
    this.#write({ doing });
    this.#listener.progress(doing);
  };

  readonly fraction = (share: number): void => {
    this.#state = { ...this.#state, share };
    if (share === 1) this.#beat();
  };

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    rmSync(this.#path, { force: true });
  }

  #beat(): void {
    const { share } = this.#state;
    if (share === undefined) {
      this.#write({});
      return;
    }
    this.#estimator.add({
      atMs: performance.now(),
      cpuMs: processTreeCpuMs(process.pid),
      fraction: share,
    });
    const { remainingMs: leftMs } = this.#estimator;
    this.#write(leftMs === undefined ? {} : { leftMs });
    this.#listener.fraction?.(share, leftMs);
  }

  /** In one step, and for every user to read: whoever runs a scenario wants to know. */
  #write(update: Partial<BuildProgress>): void {
    this.#state = { ...this.#state, ...update, beat: this.#state.beat + 1 };
    const temporary = `${this.#path}.new`;
    try {
      writeFileSync(temporary, JSON.stringify(this.#state));
      chmodSync(temporary, 0o644);
      renameSync(temporary, this.#path);
    } catch {
      // what keeps it from being written (a full disk) ends the build as well, in the words of the step that meets it
    }
  }
}

/** The build that goes on in this cache; undefined also where one was killed. */
export function readBuildProgress(cache: string): BuildProgress | undefined {
  const text = readOrDefault('null', () => readFileSync(join(cache, FILE), 'utf8'));
  const progress = JSON.parse(text) as BuildProgress | null;
  return progress?.schema === SCHEMA && isAlive(progress) ? progress : undefined;
}

/** The build of this version's kernel that goes on where kernels are looked for, and the cache that it is in. */
export function findRunningBuild(config?: KernelConfig): RunningBuild | undefined {
  const recipe = kernelRecipeDigest(config);
  for (const cache of kernelCaches()) {
    const progress = readBuildProgress(cache);
    if (progress?.recipe === recipe) return { cache, progress };
  }
  return undefined;
}

/** Tells what any build in this cache says of itself, until `signal` is aborted. */
export async function followBuilds(
  cache: string,
  listener: BuildListener,
  signal: AbortSignal,
): Promise<void> {
  const report = createProgressForwarder(listener);
  while (!signal.aborted) {
    report(readBuildProgress(cache));
    await sleep(HEARTBEAT_MS, undefined, { ref: false });
  }
}

/** The same until the build that goes on has ended, or has said nothing for a minute: 'silent'. */
export async function awaitBuild(
  cache: string,
  listener: BuildListener,
): Promise<'ended' | 'silent'> {
  const report = createProgressForwarder(listener);
  let beat = -1;
  for (let missed = 0; missed < MAX_MISSED_HEARTBEATS; missed++) {
    const current = readBuildProgress(cache);
    if (current === undefined) return 'ended';
    report(current);
    if (current.beat !== beat) missed = 0;
    beat = current.beat;
    await sleep(HEARTBEAT_MS);
  }
  return 'silent';
}

function createProgressForwarder({
  progress,
  fraction: share,
}: BuildListener): (current: BuildProgress | undefined) => void {
  let doing = '';
  return (current) => {
    if (current === undefined) return;
    if (current.doing !== doing) progress(current.doing);
    doing = current.doing;
    if (current.share !== undefined) share?.(current.share, current.leftMs);
  };
}

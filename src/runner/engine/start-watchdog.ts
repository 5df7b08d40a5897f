import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ChaosError } from '../../errors/chaos-error.ts';
import { readProcess } from '../../linux/process/processes.ts';
import { distDirectory } from '../../kernel/package-paths.ts';
import { SYSTEM_PATH } from '../../kernel/find-program.ts';
import { writeActiveRun, type ActiveRun, type ActiveRunRegistry } from '../../undo/active-runs.ts';
import { toProcessRef } from '../../undo/refs.ts';
import type { JournalReplayResult } from '../../undo/replay-journal.ts';
import { cleanUpAbandonedRun } from '../../undo/clean-up-abandoned.ts';

/** Of a run that acts outside a sandbox: it undoes what is left of it when this process or the engine is no more. */
export interface Watchdog {
  readonly pid: number;
  /** To be said as soon as the engine is started: the leader of a session of its own. */
  engineStarted(pid: number): void;
  /** The engine has ended, whichever way. Gives what was left and is undone now: nothing after an ordinary end. */
  end(): Promise<JournalReplayResult>;
}

export interface WatchdogOptions {
  /** absolute; the engine's journal is in it */
  readonly runDirectory: string;
  readonly runs: ActiveRunRegistry;
}

/** Before the engine is started. It survives this process, closed terminals and ended sessions. */
export async function startWatchdog({ runDirectory, runs }: WatchdogOptions): Promise<Watchdog> {
  const run: ActiveRun = { runDirectory, runner: identifyProcess(process.pid), engine: null };
  const file = runs.add(run);
  const program = join(distDirectory(), 'undo', 'watchdog-main.js');
  const child = spawn(process.execPath, [program, file], {
    // a session of its own: setsid(2)
    detached: true,
    cwd: '/',
    env: { PATH: SYSTEM_PATH, LANG: 'C.UTF-8' },
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  child.stdin.on('error', () => undefined);
  const output: string[] = [];
  const lines = createInterface({ input: child.stdout });
  lines.on('line', (line) => output.push(line));
  await Promise.race([once(lines, 'line'), once(child, 'exit'), once(child, 'error')]);
  if (output.length === 0) throw new ChaosError('bug', 'the watchdog failed to start');
  child.unref();
  return new WatchdogProcess(child, output, file, run);
}

class WatchdogProcess implements Watchdog {
  readonly pid: number;
  readonly #child: ChildProcess;
  readonly #output: readonly string[];
  readonly #file: string;
  #run: ActiveRun;

  constructor(child: ChildProcess, output: readonly string[], file: string, run: ActiveRun) {
    this.pid = child.pid ?? 0;
    this.#child = child;
    this.#output = output;
    this.#file = file;
    this.#run = run;
  }

  engineStarted(pid: number): void {
    const engine = readProcess(pid);
    // what has ended by now has not acted
    if (engine === undefined) return;
    this.#run = { ...this.#run, engine: toProcessRef(engine) };
    writeActiveRun(this.#file, this.#run);
  }

  async end(): Promise<JournalReplayResult> {
    const child = this.#child;
    if (child.exitCode === null && child.signalCode === null) {
      const closed = once(child, 'close');
      child.ref();
      child.stdin?.end();
      await closed;
    }
    const last = JSON.parse(this.#output.at(-1) ?? '{}') as JournalReplayResult & {
      readonly type: string;
    };
    if (last.type === 'undone') return { undone: last.undone, failures: last.failures };
    // somebody has killed it
    return cleanUpAbandonedRun(this.#file, this.#run, 'runner');
  }
}

function identifyProcess(pid: number): ActiveRun['runner'] {
  const info = readProcess(pid);
  if (info === undefined) throw new ChaosError('bug', `no process ${pid}`);
  return toProcessRef(info);
}

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { SYSTEM_PATH } from '../../../base/linux/paths/system-path.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { readProcess } from '../../../base/linux/process/processes.ts';
import { distDirectory } from '../../../experiment/kernel/package-paths.ts';
import { writeActiveRun, type ActiveRun, type ActiveRunRegistry } from '../../../lab/undo/active-runs.ts';
import { toProcessRef } from '../../../lab/undo/refs.ts';
import type { JournalReplayResult } from '../../../lab/undo/replay-journal.ts';
import { cleanUpAbandonedRun } from '../../../lab/undo/clean-up-abandoned.ts';

/** A separate process that undoes a run's changes outside the sandbox if this process or the engine dies. */
export interface Watchdog {
  readonly pid: number;
  /** Records the engine's pid, which is also its session ID. Call this as soon as the engine has started. */
  registerEngine(pid: number): void;
  /**
   * Stops the watchdog, and returns the changes that it had to undo. Call this after the engine has ended. After a
   * normal run, there is nothing to undo.
   */
  end(): Promise<JournalReplayResult>;
}

export interface WatchdogOptions {
  /** The absolute path of the directory that contains the engine's journal. */
  readonly runDirectory: string;
  readonly registry: ActiveRunRegistry;
}

/**
 * Starts the watchdog, which must happen before the engine starts. It survives this process, a closed terminal and the
 * end of the session.
 */
export async function startWatchdog({ runDirectory, registry }: WatchdogOptions): Promise<Watchdog> {
  let run: ActiveRun = { runDirectory, runner: identifyProcess(process.pid), engine: null };
  const file = registry.add(run);
  const program = join(distDirectory(), 'lab', 'undo', 'watchdog-main.js');
  const child = spawn(process.execPath, [program, file], {
    // Start a new session with setsid(2).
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
  return {
    pid: child.pid ?? 0,
    registerEngine(pid) {
      const engine = readProcess(pid);
      // An engine that has already exited has made no changes.
      if (engine === undefined) return;
      run = { ...run, engine: toProcessRef(engine) };
      writeActiveRun(file, run);
    },
    async end() {
      if (child.exitCode === null && child.signalCode === null) {
        const closed = once(child, 'close');
        child.ref();
        child.stdin.end();
        await closed;
      }
      const lastMessage = JSON.parse(output.at(-1) ?? '{}') as JournalReplayResult & { readonly type: string };
      if (lastMessage.type === 'undone') return { undone: lastMessage.undone, failures: lastMessage.failures };
      // The watchdog was killed, so undo the changes here.
      return cleanUpAbandonedRun(file, run, 'runner');
    },
  };
}

function identifyProcess(pid: number): ActiveRun['runner'] {
  const info = readProcess(pid);
  if (info === undefined) throw new ChaosError('bug', `no process ${pid}`);
  return toProcessRef(info);
}

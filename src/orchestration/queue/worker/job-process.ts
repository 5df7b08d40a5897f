import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { distDirectory } from '../../../experiment/kernel/package-paths.ts';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { PASSWORD_VARIABLE } from '../queue-url.ts';
import type { JobOrder, JobReply } from './job-order.ts';

/** A process that runs one job at a time. It is reused, because starting Node.js costs a fifth of a short run. */
export class JobProcess {
  readonly #child: ChildProcess;
  readonly #exited: Promise<string>;

  constructor(directory: string, environment: Environment) {
    const [program, ...argv] = dieWithParent([
      process.execPath,
      join(distDirectory(), 'orchestration/queue/worker/job-main.js'),
    ]);
    this.#child = spawn(program, argv, {
      cwd: directory,
      env: { ...environment, [PASSWORD_VARIABLE]: undefined },
      // In a separate session, Ctrl-C in the worker's terminal does not reach the run.
      detached: true,
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      serialization: 'advanced',
    });
    this.#exited = new Promise((resolve) => {
      this.#child.on('error', (error) => resolve(error.message));
      this.#child.on('exit', (code, signal) => resolve(signal ?? `exit code ${String(code)}`));
    });
  }

  get isAlive(): boolean {
    return this.#child.connected && !this.#child.killed;
  }

  /**
   * Runs a job. When the signal aborts, the process is killed, and its sandbox ends with it.
   * @throws the reason of the signal, or an error if the process dies
   */
  async run(order: JobOrder, signal: AbortSignal): Promise<JobReply> {
    signal.throwIfAborted();
    const ended = new AbortController();
    const onExit = (): void => ended.abort();
    this.#child.once('exit', onExit);
    try {
      this.#child.send(order);
      const [reply] = (await once(this.#child, 'message', { signal: AbortSignal.any([signal, ended.signal]) })) as [
        JobReply,
      ];
      return reply;
    } catch {
      const status = await this.kill();
      signal.throwIfAborted();
      throw new Error(`the process that ran the lab ended unexpectedly (${status})`);
    } finally {
      this.#child.off('exit', onExit);
    }
  }

  /** Returns how the process ended. */
  kill(): Promise<string> {
    this.#child.kill('SIGKILL');
    return this.#exited;
  }
}

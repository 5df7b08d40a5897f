import type { ChildProcess } from 'node:child_process';
import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { errorCode, errorMessage } from '../../../../base/errors/chaos-error.ts';
import type { ExitStatus } from '../../../../base/errors/exit-status.ts';
import { diagnoseStartFailure } from '../../../../lab/drivers/diagnose-start-failure.ts';
import { isPoweredOff, type StartedNode } from '../../../../lab/drivers/lab.ts';
import { endedWithNode, killTree, wasKilled } from '../../../../base/linux/process/kill-tree.ts';
import { markManaged } from '../../../../base/linux/process/managed-processes.ts';
import { waitForOutput } from '../../../../base/linux/process/pipes.ts';
import { readEnvironment } from '../../../../base/linux/process/process-details.ts';
import { isAlive, isExiting, readProcess } from '../../../../base/linux/process/processes.ts';
import { programNotFoundMessage } from '../../../../base/linux/process/spawn.ts';
import type { WatchContext } from '../../../observe/watch.ts';
import { formatStderr, MAX_OUTPUT_BYTES, MAX_OUTPUT_TEXT } from './custom-client.ts';

const STDERR_TAIL_BYTES = 4096;

export interface ClientProcess {
  /** Like `ended`, but does not wait for background processes that keep the output open. */
  readonly exited: Promise<ClientExit>;
  /** Resolves when the process has ended and its output has been delivered. */
  readonly ended: Promise<ClientExit>;
  write(text: string): void;
  closeInput(): void;
  getStderrTail(): string;
  /** Kills the process and its descendants. No output is delivered afterwards. */
  kill(): void;
}

export interface ClientExit extends ExitStatus {
  /** True if chaos or a fault ended the process, or if it never started. The status then says nothing about the client. */
  readonly isInterrupted: boolean;
}

/** Starts the processes of one custom client in its node, logs their stderr, and reports a client that misbehaves. */
export class ClientLauncher {
  readonly #node: StartedNode;
  readonly #context: WatchContext;
  readonly #logPath: string;
  readonly #running = new Set<ClientProcess>();
  #loggedBytes = 0;
  #failure: string | undefined;
  #isClosed = false;
  #mayFail = false;

  constructor(name: string, context: WatchContext) {
    this.#node = context.lab.node(name);
    this.#context = context;
    this.#logPath = join(context.logDirectory, name, `ledger-${context.id}.log`);
    context.signal.addEventListener('abort', () => this.close(), { once: true });
  }

  get name(): string {
    return this.#node.name;
  }

  /** The message with which the client has failed. It then gets no more requests. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** Why no process can be started now, or undefined if one can. */
  get obstacle(): string | undefined {
    if (this.#isClosed) return 'the client has stopped';
    return isPoweredOff(this.#node) || hasContainerEnded(this.#node) ? `${this.name} is powered off` : undefined;
  }

  /**
   * Stops the client for good, and makes the run inconclusive.
   * @param predicate continues the sentence "the client in <node> ..."
   */
  fail(predicate: string, stderr = ''): void {
    if (this.#mayFail) this.close();
    if (this.#isClosed) return;
    const { id, linkNamespace } = this.#context;
    this.#failure = `the client of ${id} in ${this.name} ${predicate}${formatStderr(stderr)}`;
    this.#context.emit(linkNamespace.now(), {
      type: 'store-problem',
      ledger: id,
      scope: 'run',
      message: this.#failure,
    });
    this.close();
  }

  /** From now on, a failure only stops the client. Call it before a request that the client need not understand. */
  allowFailure(): void {
    this.#mayFail = true;
  }

  close(): void {
    this.#isClosed = true;
    for (const process of this.#running) process.kill();
  }

  /** Returns undefined if the process cannot be started, in which case the client has failed. */
  start(
    argv: readonly string[],
    env: Readonly<Record<string, string>>,
    onOutput: (chunk: Buffer) => void,
  ): ClientProcess | undefined {
    const { container, initPid } = this.#node;
    try {
      // The environment of a container's image, such as its PATH, is only known from its init process.
      const imageEnv = container === undefined || initPid === null ? {} : readEnvironment(initPid);
      const child = this.#node.spawn(argv, { env: { ...imageEnv, ...env }, newSession: true });
      markManaged(child);
      const process = this.#supervise(child, argv, onOutput);
      this.#running.add(process);
      void process.ended.then(() => this.#running.delete(process));
      return process;
    } catch (error) {
      this.#failToStart(argv, error);
      return undefined;
    }
  }

  #failToStart([program = '']: readonly string[], error: unknown): void {
    // The node may have gone down at the same moment.
    if (this.obstacle !== undefined) return;
    const reason = errorCode(error) === 'ENOENT' ? programNotFoundMessage(program) : errorMessage(error);
    this.fail(`could not be started: ${diagnoseStartFailure(this.#node.initPid, program) ?? reason}`);
  }

  #supervise(child: ChildProcess, argv: readonly string[], onOutput: (chunk: Buffer) => void): ClientProcess {
    const { pid, stdin, stdout, stderr } = child;
    const [self, init] = [pid, this.#node.initPid].map((each) => (each == null ? undefined : readProcess(each)));
    let stderrTail = Buffer.alloc(0);
    let isKilled = false;
    const closeStreams = (): void => {
      for (const stream of [stdin, stdout, stderr]) stream?.destroy();
    };
    // A process may exit without reading its input.
    stdin?.on('error', () => undefined);
    stdout?.on('data', (chunk: Buffer) => {
      if (!isKilled) onOutput(chunk);
    });
    stderr?.on('data', (chunk: Buffer) => {
      stderrTail = Buffer.concat([stderrTail, chunk.subarray(-STDERR_TAIL_BYTES)]).subarray(-STDERR_TAIL_BYTES);
      this.#log(chunk);
    });
    const exited = new Promise<ClientExit>((resolve) => {
      child.once('error', (error) => {
        closeStreams();
        this.#failToStart(argv, error);
        resolve({ code: null, signal: null, isInterrupted: true });
      });
      child.once('exit', (code, signal) => {
        const status = { code, signal };
        const isFault = endedWithNode(init, status) || (self !== undefined && wasKilled(self, status));
        // The output of the process itself is already in the pipes.
        void waitForOutput(child, 0).then(() => resolve({ ...status, isInterrupted: isFault || isKilled }));
      });
    });
    const ended = exited.then(async (exit) => {
      const output = await waitForOutput(child);
      if (output === 'held' && pid !== undefined) killTree(pid);
      closeStreams();
      return { ...exit, isInterrupted: exit.isInterrupted || isKilled };
    });
    return {
      exited,
      ended,
      write: (text) => void stdin?.write(text),
      closeInput: () => void stdin?.end(),
      getStderrTail: () => stderrTail.toString('utf8'),
      kill() {
        if (!isKilled && pid !== undefined) killTree(pid);
        isKilled = true;
      },
    };
  }

  #log(chunk: Buffer): void {
    if (this.#loggedBytes > MAX_OUTPUT_BYTES) return;
    try {
      if (this.#loggedBytes === 0) mkdirSync(dirname(this.#logPath), { recursive: true });
      this.#loggedBytes += chunk.length;
      if (this.#loggedBytes <= MAX_OUTPUT_BYTES) appendFileSync(this.#logPath, chunk);
      else this.fail(`wrote more than ${MAX_OUTPUT_TEXT} to stderr`, chunk.toString('utf8'));
    } catch (error) {
      this.fail(`wrote to stderr, but its log could not be written: ${errorMessage(error)}`);
    }
  }
}

/** Docker can report the end of a container seconds later. Until then, the node still seems to have power. */
function hasContainerEnded({ container, initPid }: StartedNode): boolean {
  if (container === undefined || initPid === null) return false;
  const init = readProcess(initPid);
  return init === undefined || !isAlive(init) || isExiting(init);
}

/** Runs `body` with a promise that resolves at the timeout. */
export async function withTimeout<T>(timeoutNs: number, body: (expired: Promise<undefined>) => Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  try {
    return await body(new Promise((resolve) => (timer = setTimeout(() => resolve(undefined), timeoutNs / 1e6))));
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Runs the commands of one test file in one process. Loading the CLI and optimizing its code is a third of the CPU time
 * of a short run. The lab itself has its own processes either way.
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, read, readFileSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import { chaos, DEFAULT_TIMEOUT_MS, environment, type CliOptions, type CliResult } from '../../cli/chaos.ts';

type Options = Omit<CliOptions, 'input'>;

/** The other commands get a new process. `replay` needs one, to show that a run does not depend on its process. */
const WARM_COMMANDS = ['run', 'review', 'hunt', 'init', 'validate', 'plan', 'gate', 'merge', 'metrics'];
/** A command that ends with a higher code may leave its locks to the end of the process. */
const LAST_RESULT_CODE = 2;

/** A child process that runs one command at a time. Unlike Node's pipes, its descriptors can be used synchronously. */
class CommandLoop {
  readonly env: NodeJS.ProcessEnv;
  readonly child: ChildProcess;
  readonly #requestFd: number;
  readonly #replyFd: number;
  readonly #outputFds: readonly number[];
  readonly #reply = Buffer.alloc(1);

  constructor(env: NodeJS.ProcessEnv) {
    const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    const [requests, replies] = ['requests', 'replies'].map((name) => openPipe(join(directory, name)));
    const outputs = ['stdout', 'stderr'].map((name) => join(directory, name));
    const childFds = [...outputs.map((path) => openSync(path, 'w')), requests.readFd, replies.writeFd];
    this.env = env;
    this.#requestFd = requests.writeFd;
    this.#replyFd = replies.readFd;
    this.#outputFds = outputs.map((path) => openSync(path, 'r'));
    const program = join(import.meta.dirname, 'programs/command-loop.mjs');
    this.child = spawn(process.execPath, [program], { env, stdio: ['ignore', ...childFds] });
    this.child.unref();
    for (const fd of childFds) closeSync(fd);
    rmSync(directory, { recursive: true });
  }

  send(argv: readonly string[], cwd: string, timeoutMs: number): void {
    writeSync(this.#requestFd, `${JSON.stringify({ argv, cwd, timeoutMs })}\n`);
  }

  receiveSync(): CliResult {
    return this.#toResult(readSync(this.#replyFd, this.#reply));
  }

  async receive(): Promise<CliResult> {
    return this.#toResult((await promisify(read)(this.#replyFd, this.#reply)).bytesRead);
  }

  /** Returns when the process has ended. It must be idle. */
  close(): void {
    closeSync(this.#requestFd);
    readSync(this.#replyFd, this.#reply);
    for (const fd of [this.#replyFd, ...this.#outputFds]) closeSync(fd);
  }

  /** There is no reply if the process has died. Each read of an output continues where the previous one has ended. */
  #toResult(byteCount: number): CliResult {
    const [stdout, stderr] = this.#outputFds.map((fd) => readFileSync(fd, 'utf8'));
    return { code: byteCount === 0 ? null : this.#reply[0], stdout, stderr };
  }
}

function openPipe(path: string): { readFd: number; writeFd: number } {
  execFileSync('mkfifo', [path]);
  // Opening one end of a FIFO blocks until the other end is open.
  const bothEnds = openSync(path, 'r+');
  const ends = { readFd: openSync(path, 'r'), writeFd: openSync(path, 'w') };
  closeSync(bothEnds);
  return ends;
}

let idleLoop: CommandLoop | undefined;
const children: ChildProcess[] = [];

function replaceIdleLoop(loop?: CommandLoop): void {
  idleLoop?.close();
  idleLoop = loop;
}

function startCommand(argv: readonly string[], cwd: string, { env, timeoutMs = DEFAULT_TIMEOUT_MS }: Options) {
  const wanted = { ...environment, ...env };
  if (!isDeepStrictEqual(idleLoop?.env, wanted)) {
    replaceIdleLoop(new CommandLoop(wanted));
    children.push(idleLoop.child);
  }
  const loop = idleLoop;
  idleLoop = undefined;
  loop.send(argv, cwd, timeoutMs);
  return loop;
}

function finishCommand(loop: CommandLoop, result: CliResult): CliResult {
  if (result.code !== null && result.code <= LAST_RESULT_CODE) replaceIdleLoop(loop);
  else loop.close();
  return result;
}

/** Like `chaos`, for a test that is not about the process. */
export function warmChaos(argv: readonly string[], cwd: string = tmpdir(), options: Options = {}): CliResult {
  if (!WARM_COMMANDS.includes(argv[0])) return chaos(argv, cwd, options);
  const loop = startCommand(argv, cwd, options);
  return finishCommand(loop, loop.receiveSync());
}

/** Calls `chaos run` without blocking. Concurrent calls get a process each. */
export async function warmChaosRun(args: readonly string[], cwd: string, options: Options): Promise<CliResult> {
  const loop = startCommand(['run', ...args], cwd, options);
  return finishCommand(loop, await loop.receive());
}

/** scripts/test.mjs runs this hook after each file, so that files share no state, and each one is charged its CPU time. */
export const mochaHooks = {
  async afterAll(): Promise<void> {
    replaceIdleLoop();
    const running = children.splice(0).filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    for (const child of running) {
      child.ref();
      // A test that has timed out can leave a command running.
      child.kill();
    }
    await Promise.all(running.map((child) => once(child, 'exit')));
  },
};

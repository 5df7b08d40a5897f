import { spawn, type ChildProcess, type StdioOptions } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { followBackgroundOutput } from './background-output.ts';
import { killTree } from './kill-tree.ts';
import { createStdioPipes, waitForOutput } from './pipes.ts';
import { inNamespaces, inNetns, type NamespaceFds } from '../syscall/namespaces.ts';
import { SYSTEM_PATH } from '../paths/system-path.ts';

export interface NodeSpawnOptions {
  readonly user?: string;
  /** the working directory, in the node */
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** start it in a new session, so that a timeout finds its orphans too */
  readonly ownSession?: boolean;
  readonly stdio?:
    'pipe' | 'ignore' | 'inherit' | readonly (number | 'pipe' | 'ignore' | 'inherit')[];
}

export interface NodeExecOptions {
  readonly input?: string;
  readonly timeoutMs?: number;
  /** aborting it kills the command and every process that the command has started, as the timeout does */
  readonly signal?: AbortSignal;
  /** whose it is, as a name of the node or a number, with a group after a colon; default: root */
  readonly user?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** receives the output of background processes after the command has exited */
  readonly onBackgroundOutput?: (chunk: Buffer) => void;
}

/** Same shape for success and failure; rejects only when the command could not be started. */
export interface CommandResult {
  readonly argv: readonly string[];
  readonly code: number | null;
  readonly signal: string | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Nothing of the caller's environment reaches a node: a run must not depend on who starts it. */
const BASE_ENVIRONMENT = {
  PATH: SYSTEM_PATH,
  HOME: '/root',
  LANG: 'C.UTF-8',
  TERM: 'dumb',
};

const OUTPUT_LIMIT_BYTES = 1 << 20;

/** Whose a process is; absent: ours. */
export interface ProcessOwner {
  readonly uid?: number;
  readonly gid?: number;
}

/**
 * 'www-data', '33', 'www-data:adm' as the node's own files have it (passwd(5), group(5)).
 * @throws Error for a name that is not there
 */
export function resolveProcessOwner(initPid: number | null, user: string): ProcessOwner {
  const [name = '', group] = user.split(':');
  const read = (file: string): string[][] =>
    readFileSync(`/proc/${initPid ?? 'self'}/root/etc/${file}`, 'utf8')
      .split('\n')
      .map((line) => line.split(':'));
  const passwdEntry = read('passwd').find(([login, , id]) => login === name || id === name);
  const uid = /^\d+$/.test(name) ? name : passwdEntry?.[2];
  const groupId =
    group === undefined ? undefined : read('group').find(([groupName]) => groupName === group)?.[2];
  const gid =
    group !== undefined && /^\d+$/.test(group) ? group : (groupId ?? passwdEntry?.[3] ?? '0');
  if (uid === undefined || (group !== undefined && !/^\d+$/.test(group) && groupId === undefined)) {
    throw new Error(`user '${user}' does not exist in the node`);
  }
  return { uid: Number(uid), gid: Number(gid) };
}

/** Start a process in the namespaces that the calling thread is in: libuv forks on the calling thread. */
export function spawnInCurrentNamespaces(
  environment: Readonly<Record<string, string>>,
  argv: readonly string[],
  options: NodeSpawnOptions = {},
  owner: ProcessOwner = {},
): ChildProcess {
  const [program, ...args] = argv;
  if (program === undefined) throw new RangeError('the command is empty');
  const pipes =
    options.stdio === undefined || options.stdio === 'pipe' ? createStdioPipes() : undefined;
  const child = spawn(program, args, {
    ...owner,
    detached: options.ownSession === true,
    ...(options.cwd !== undefined && { cwd: options.cwd }),
    env: { ...BASE_ENVIRONMENT, ...environment, ...options.env },
    stdio: (pipes?.stdio ?? options.stdio) as StdioOptions,
  });
  pipes?.attach(child);
  return child;
}

/** Start a process with all namespaces of a node. */
export function spawnInNamespaces(
  fds: NamespaceFds,
  environment: Readonly<Record<string, string>>,
  argv: readonly string[],
  options: NodeSpawnOptions = {},
  owner: ProcessOwner = {},
): ChildProcess {
  const start = (): ChildProcess => spawnInCurrentNamespaces(environment, argv, options, owner);
  return fds.mnt === undefined && fds.pid === undefined
    ? inNetns(fds.net, start)
    : inNamespaces(fds, start);
}

/** A command ends by `kill` when its time is over or nobody wants it any more. Gives what ends that. */
export function killOnTimeoutOrAbort(
  kill: () => void,
  { timeoutMs, signal }: Pick<NodeExecOptions, 'timeoutMs' | 'signal'>,
): () => void {
  const timer = timeoutMs === undefined ? undefined : setTimeout(kill, timeoutMs);
  if (signal?.aborted === true) kill();
  signal?.addEventListener('abort', kill, { once: true });
  return () => {
    clearTimeout(timer);
    signal?.removeEventListener('abort', kill);
  };
}

/** Nodes have files of their images, and of the machine those that the lab binds. */
function programNotFoundMessage(program: string): string {
  const bind = program.startsWith('/')
    ? `; to use the host's copy, add binds: [${program}:${program}]`
    : '';
  return `'${program}' was not found in the node${bind}`;
}

/** Wait for a process, and not for those that it has started; output is kept up to a limit, the rest is dropped. */
export function collectCommandResult(
  child: ChildProcess,
  argv: readonly string[],
  options: NodeExecOptions = {},
): Promise<CommandResult> {
  return new Promise((resolve, reject) => {
    const out = new BoundedOutput();
    const err = new BoundedOutput();
    child.stdout?.on('data', (chunk: Buffer) => {
      out.add(chunk);
    });
    child.stderr?.on('data', (chunk: Buffer) => {
      err.add(chunk);
    });
    const kill = (): void => {
      if (child.pid !== undefined) killTree(child.pid);
    };
    // A command that has exited in time may leave a daemon behind, so the timeout ends with the command.
    const timer = options.timeoutMs === undefined ? undefined : setTimeout(kill, options.timeoutMs);
    const stopWaiting = killOnTimeoutOrAbort(
      kill,
      options.signal === undefined ? {} : { signal: options.signal },
    );
    child.once('error', (error) => {
      clearTimeout(timer);
      stopWaiting();
      const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
      const reason = isMissing
        ? programNotFoundMessage(argv[0] ?? '')
        : `could not start: ${error.message}`;
      reject(new Error(`${argv.join(' ')}: ${reason}`, { cause: error }));
    });
    child.once('exit', (code, signal) => {
      clearTimeout(timer);
      void waitForOutput(child).then((output) => {
        stopWaiting();
        // still read, and nothing to stay here for
        if (output === 'held') {
          for (const [stream, buffered] of [
            [child.stdout, out],
            [child.stderr, err],
          ] as const) {
            if (stream === null) continue;
            followBackgroundOutput(stream, buffered.text(), options.onBackgroundOutput);
            if (stream instanceof Socket) stream.unref();
          }
        }
        resolve({ argv, code, signal, stdout: out.text(), stderr: err.text() });
      });
    });
    child.stdin?.on('error', () => undefined); // a command may end without reading its input
    child.stdin?.end(options.input ?? '');
  });
}

/** Output is kept up to a limit, the rest is dropped. */
export class BoundedOutput {
  readonly #chunks: Buffer[] = [];
  #length = 0;

  add(chunk: Buffer): void {
    if (this.#length >= OUTPUT_LIMIT_BYTES) return;
    this.#chunks.push(chunk);
    this.#length += chunk.length;
  }

  text(): string {
    return Buffer.concat(this.#chunks).toString('utf8').slice(0, OUTPUT_LIMIT_BYTES);
  }
}

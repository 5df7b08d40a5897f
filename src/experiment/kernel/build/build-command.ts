import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { onEachLine } from '../sandbox-process.ts';

const { signals } = constants;
const INTERRUPTS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** An error message of apt, gcc, ld or make. */
const ERROR_LINE = /^E: |\berror: |undefined reference|\*\*\* /;
const TAIL_LINES = 8;

export interface BuildCommandOptions {
  readonly cwd: string;
  /** The file to which all output is appended. */
  readonly log: string;
  readonly env?: Readonly<Record<string, string>>;
  /**
   * The file descriptor of the build lock. The command inherits it, so the lock is held until the last build process
   * exits.
   */
  readonly lockFd: number;
  readonly onLine?: (line: string) => void;
  /** A command prefix that makes all descendants die with this process. See `getDieWithParentPrefix`. */
  readonly prefix?: readonly string[];
}

/** Runs one command of a kernel build. If it fails, the error includes the end of its output. */
export async function runBuildCommand(
  argv: readonly [string, ...string[]],
  options: BuildCommandOptions,
): Promise<void> {
  const logStart = statSync(options.log, { throwIfNoEntry: false })?.size ?? 0;
  const code = await tryBuildCommand(argv, options);
  if (code === 0) return;
  const output = readFileSync(options.log).subarray(logStart).toString().trimEnd().split('\n');
  const cause = output.find((line) => ERROR_LINE.test(line));
  const summary = `${argv[0]} failed (exit ${code})${cause === undefined ? '' : `: ${cause}`}`;
  const tail = output.slice(-TAIL_LINES).filter((line) => line !== cause && line !== '');
  throw new ChaosError('cannot-run-here', [summary, ...tail].join('\n'));
}

/**
 * Throws if a signal interrupted the command. Ctrl-C reaches every process in the terminal's process group, so a
 * command may end before chaos does.
 * @throws ChaosError 'interrupted' if SIGINT, SIGTERM or SIGHUP stopped the command or the shell around it
 */
export function throwIfInterrupted(code: number | null, signal: NodeJS.Signals | null): void {
  const interruptSignal = INTERRUPTS.find((name) => name === signal || code === 128 + signals[name]);
  if (interruptSignal === undefined) return;
  throw new ChaosError('interrupted', `the kernel build was interrupted by ${interruptSignal}`, {
    hint: 'run the same command again to continue the build',
  });
}

/** Runs one command and returns its exit code, or -1 if it could not start or was killed. */
export async function tryBuildCommand(
  argv: readonly [string, ...string[]],
  options: BuildCommandOptions,
): Promise<number> {
  const log = openSync(options.log, 'a');
  const [program, ...args] = [...(options.prefix ?? []), ...argv] as [string, ...string[]];
  const stdoutTarget = options.onLine === undefined ? log : 'pipe';
  try {
    const child = spawn(program, args, {
      cwd: options.cwd,
      stdio: ['ignore', stdoutTarget, log, options.lockFd],
      env: { ...process.env, LC_ALL: 'C', ...options.env },
    });
    if (options.onLine !== undefined) onEachLine(child.stdout!, options.onLine);
    const [code, signal] = await new Promise<[number | null, NodeJS.Signals | null]>((resolve) => {
      child.once('error', () => resolve([null, null]));
      child.once('close', (...end) => resolve(end));
    });
    throwIfInterrupted(code, signal);
    return code ?? -1;
  } finally {
    closeSync(log);
  }
}

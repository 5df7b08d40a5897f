import { spawnSync } from 'node:child_process';

export type Argv = readonly [string, ...string[]];

export interface TryOptions {
  /** The PATH to search instead of the user's. */
  readonly path?: string;
  readonly cwd?: string;
}

export interface ProgramFailure {
  /** The program was not found, so installing its package helps. */
  readonly isMissing: boolean;
  readonly reason: string;
}

const TIMEOUT_MS = 60_000;

/** Runs a program once. Returns undefined if it exits with code 0. */
export function tryProgram(
  [program, ...args]: Argv,
  { path, cwd }: TryOptions = {},
): ProgramFailure | undefined {
  const { error, status, signal, stderr } = spawnSync(program, args, {
    ...{ cwd, encoding: 'utf8', stdio: ['ignore', 'ignore', 'pipe'] },
    ...{ timeout: TIMEOUT_MS, killSignal: 'SIGKILL' },
    env: { ...process.env, LC_ALL: 'C', ...(path !== undefined && { PATH: path }) },
  });
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT') {
    return { isMissing: true, reason: `${program} was not found` };
  }
  if (error !== undefined) return { isMissing: false, reason: `${program}: ${error.message}` };
  if (status === 0) return undefined;
  const [message = ''] = stderr.trim().split('\n');
  const exit = signal ?? `exit code ${String(status)}`;
  return { isMissing: false, reason: `${program} failed (${message === '' ? exit : message})` };
}

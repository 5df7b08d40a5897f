import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import type { Io } from '../../src/cli/io.ts';
import { replaceControlCharacters } from '../../src/base/errors/chaos-error.ts';

const main = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));
if (!existsSync(main)) throw new Error('test/cli runs the built program: npm run build');

export interface CliResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CliOptions {
  readonly env?: Readonly<NodeJS.ProcessEnv>;
  readonly input?: string;
  /** Stops a hanging command before the test times out. */
  readonly timeoutMs?: number;
}

export const DEFAULT_TIMEOUT_MS = 100_000;
export const environment = { PATH: process.env['PATH'], HOME: process.env['HOME'], LANG: 'C.UTF-8' };

/**
 * Runs the built CLI in a new process. Starting a process takes hundreds of times longer than most commands, so use
 * `runInProcess` unless the test needs a process.
 */
export function chaos(
  argv: readonly string[],
  cwd: string = tmpdir(),
  { env = {}, input, timeoutMs = DEFAULT_TIMEOUT_MS }: CliOptions = {},
): CliResult {
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...argv], {
    cwd,
    env: { ...environment, ...env },
    ...(input !== undefined && { input }),
    encoding: 'utf8',
    timeout: timeoutMs,
  });
  return { code: status, stdout, stderr };
}

type Dispatch = (argv: readonly string[], io: Io) => Promise<number>;

/** Runs a built command in this process, in the same way as main.js. */
export async function runInProcess(argv: readonly string[], cwd: string = tmpdir()): Promise<CliResult> {
  const built = new URL('../../dist/cli/dispatch.js', import.meta.url).href;
  const { dispatch } = (await import(built)) as { dispatch: Dispatch };
  const output = { stdout: '', stderr: '' };
  const previousCwd = process.cwd();
  process.chdir(cwd);
  try {
    const code = await dispatch(argv, {
      out: (text) => (output.stdout += replaceControlCharacters(text)),
      err: (text) => (output.stderr += replaceControlCharacters(text)),
      writeRaw: (text) => (output.stdout += text),
      outIsTty: false,
      errIsTty: false,
      env: environment,
      cwd,
    });
    return { code, ...output };
  } finally {
    process.chdir(previousCwd);
  }
}

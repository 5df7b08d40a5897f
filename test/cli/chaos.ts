import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import type { Io } from '../../src/cli/io.ts';
import { replaceControlCharacters } from '../../src/errors/chaos-error.ts';

const main = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));
if (!existsSync(main)) throw new Error('test/cli runs the built program: npm run build');

export interface CliResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const environment = { PATH: process.env['PATH'], HOME: process.env['HOME'], LANG: 'C.UTF-8' };

/**
 * Run the built program to its end. A process each takes hundreds of times as long as what most commands do in it:
 * this is for what a process is needed for, `command` for all the rest.
 */
export function chaos(
  argv: readonly string[],
  cwd: string = tmpdir(),
  { env = {}, input }: { env?: Readonly<Record<string, string>>; input?: string } = {},
): CliResult {
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...argv], {
    cwd,
    env: { ...environment, ...env },
    ...(input !== undefined && { input }),
    encoding: 'utf8',
    // a limit for what hangs, less than that of the test
    timeout: 100_000,
  });
  return { code: status, stdout, stderr };
}

type Dispatch = (argv: readonly string[], io: Io) => Promise<number>;

/** The same built commands, called as main.js calls them, without a process of their own. */
export async function runInProcess(
  argv: readonly string[],
  cwd: string = tmpdir(),
): Promise<CliResult> {
  const built = new URL('../../dist/cli/dispatch.js', import.meta.url).href;
  const { dispatch } = (await import(built)) as { dispatch: Dispatch };
  const output = { stdout: '', stderr: '' };
  const before = process.cwd();
  process.chdir(cwd);
  try {
    const code = await dispatch(argv, {
      out: (text) => (output.stdout += replaceControlCharacters(text)),
      err: (text) => (output.stderr += replaceControlCharacters(text)),
      raw: (text) => (output.stdout += text),
      outIsTty: false,
      errIsTty: false,
      env: environment,
      cwd,
    });
    return { code, ...output };
  } finally {
    process.chdir(before);
  }
}

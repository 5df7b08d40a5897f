import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { findProgram } from '../../experiment/kernel/find-program.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import { openFile } from '../../base/linux/fs/with-file.ts';

/** A browser may run until its window is closed. If it has not failed after this time, it counts as started. */
const STARTUP_WAIT_MS = 3000;

/** Text-mode browsers use the terminal, so chaos waits until they exit. */
const TEXT_BROWSERS = ['browsh', 'elinks', 'links', 'links2', 'lynx', 'w3m', 'www-browser'];

const DESKTOP_OPENERS = [['xdg-open'], ['gio', 'open'], ['x-www-browser']];

export interface BrowserResult {
  readonly isOpen: boolean;
  /** The reason why each program failed, or why there was no program to try. */
  readonly problems: readonly string[];
}

/** Opens a URL with the first program that works: those in $BROWSER, then the desktop's opener. No shell is involved. */
export async function openInBrowser(url: string, env: Environment): Promise<BrowserResult> {
  const problems: string[] = [];
  const { BROWSER = '', ...envWithoutBrowser } = env;
  const hasDisplay = [env['DISPLAY'], env['WAYLAND_DISPLAY']].some(Boolean);
  const openers = [
    ...(env['WSL_DISTRO_NAME'] === undefined ? [] : [['wslview']]),
    ...(hasDisplay ? DESKTOP_OPENERS : []),
  ].filter(([program = '']) => findProgram(program, env['PATH']) !== undefined);
  const candidates = [
    ...parseBrowserVariable(BROWSER, url, env).map((argv) => ({ argv, env })),
    // Remove $BROWSER from the environment. Otherwise xdg-open would try its commands again.
    ...openers.map((opener) => ({ argv: [...opener, url], env: envWithoutBrowser })),
  ];
  for (const candidate of candidates) {
    const [program = '', ...args] = candidate.argv;
    const problem = await startBrowser(program, args, candidate.env);
    if (problem === undefined) return { isOpen: true, problems };
    problems.push(`${program} ${problem}`);
  }
  if (openers.length === 0) problems.push(hasDisplay ? 'xdg-open is not installed' : 'there is no display');
  return { isOpen: false, problems };
}

/**
 * Parses $BROWSER, a colon-separated list of commands. `%s` stands for the URL, which is otherwise the last argument.
 */
function parseBrowserVariable(variable: string, url: string, env: Environment): string[][] {
  // The colon in an option such as --proxy-server=host:3128 does not start a new command.
  return variable
    .split(/:(?!\/\/|\d)/u)
    .filter((command) => command.trim() !== '')
    .map((command) => {
      const words = findProgram(command, env['PATH']) === undefined ? splitWords(command) : [command];
      if (!words.some((word) => word.includes('%s'))) return [...words, url];
      return words.map((word) => word.replaceAll('%s', () => url));
    });
}

/** Splits at spaces outside quotes, and removes the quotes. */
function splitWords(command: string): string[] {
  const words = command.match(/(?:"[^"]*"|'[^']*'|\S)+/gu) ?? [];
  return words.map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/gu, '$1$2'));
}

/** @returns why the program failed, or undefined if it started */
async function startBrowser(program: string, args: readonly string[], env: Environment): Promise<string | undefined> {
  if (program === '') return 'is an empty command';
  if (TEXT_BROWSERS.includes(basename(program))) {
    return waitForFailure(spawn(program, args, { env, stdio: 'inherit' }));
  }
  // The browser outlives this process, so a pipe for its standard error would break. Use an unlinked temporary file
  // instead.
  const directory = mkdtempSync(join(tmpdir(), 'chaos-open-'));
  using log = openFile(join(directory, 'stderr'), 'w+');
  rmSync(directory, { recursive: true });
  const child = spawn(program, args, { env, detached: true, stdio: ['ignore', 'ignore', log.fd] });
  child.unref();
  const failure = await waitForFailure(child, STARTUP_WAIT_MS);
  if (failure === undefined) return undefined;
  const buffer = Buffer.alloc(2 ** 16);
  const messages = buffer.toString('utf8', 0, readSync(log.fd, buffer, { position: 0 }));
  const lastLine = messages.trim().split('\n').at(-1) ?? '';
  return lastLine === '' ? failure : `${failure} (${lastLine})`;
}

async function waitForFailure(child: ChildProcess, timeoutMs?: number): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  using _timer = timeoutMs === undefined ? undefined : setTimeout(resolve, timeoutMs, undefined);
  child.once('error', ({ code, message }: NodeJS.ErrnoException) => {
    resolve(code === 'ENOENT' ? 'was not found' : `could not be started: ${code ?? message}`);
  });
  child.once('exit', (code, signal) => {
    if (signal !== null) resolve(`was killed by ${signal}`);
    else resolve(code === 0 ? undefined : `exited with code ${String(code)}`);
  });
  return await promise;
}

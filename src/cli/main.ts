#!/usr/bin/env node
import { closeSync, openSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { errorCode } from '../base/errors/chaos-error.ts';
import { formatMainHelp } from './help.ts';
import { createProcessIo } from './io.ts';

/** Copied from exit-code.ts, so that `--version` does not have to load it. */
const EXIT_CANNOT_RUN_HERE = 69;
const EXIT_BUG = 70;

// An unexpected exit before the result is known must not count as a success.
process.exitCode = EXIT_BUG;

/** `--version` and `--help` load no other modules, so they respond as fast as Node.js starts. */
async function main(argv: readonly string[]): Promise<number> {
  const io = createProcessIo();
  const [first] = argv;
  if (first === '--version' || first === '-V') {
    const path = new URL('../../package.json', import.meta.url);
    const { version } = JSON.parse(readFileSync(path, 'utf8')) as { version: string };
    io.out(`${version}\n`);
    return 0;
  }
  if (first === '--help' || first === '-h' || (first === 'help' && argv.length === 1)) {
    io.out(formatMainHelp(first === '-h' ? first : '--help'));
    return 0;
  }
  // Fail early if the working directory no longer exists.
  resolve(io.cwd);
  if (!canOpenFiles()) {
    io.err('chaos: too many open files\n  hint: increase the limit: ulimit -n 4096\n');
    return EXIT_CANNOT_RUN_HERE;
  }
  const { dispatch } = await import('./dispatch.ts');
  return dispatch(first === 'help' ? [...argv.slice(1), '--help'] : argv, io);
}

/**
 * Returns true if at least 64 file descriptors are free. Node.js opens modules in parallel, and reports a package as
 * "not found" when it runs out of descriptors.
 */
function canOpenFiles(): boolean {
  const descriptors: number[] = [];
  try {
    while (descriptors.length < 64) descriptors.push(openSync('/dev/null', 'r'));
    return true;
  } catch (error) {
    if (errorCode(error) === 'EMFILE') return false;
    throw error;
  } finally {
    for (const fd of descriptors) closeSync(fd);
  }
}

/** The first error from writing the output, such as a full disk. */
let writeError: NodeJS.ErrnoException | undefined;

/** Writes to a pipe are asynchronous, so the process must wait for them before it exits. */
function flushAndExit(code: number): void {
  process.exitCode = code;
  process.stdout.write('', () => process.stderr.write('', () => exitProcess(code)));
}

function exitProcess(code: number): void {
  // A stream reports an error in the next iteration of the event loop.
  setImmediate(() => {
    if (writeError?.code === 'EIO') {
      // The terminal is gone. Node.js would abort while trying to reset it, so exit through the default SIGHUP
      // action.
      process.removeAllListeners('SIGHUP');
      process.kill(process.pid, 'SIGHUP');
    } else if (writeError === undefined) process.exit(code);
    else {
      process.stderr.write(`chaos: the output is incomplete: ${writeError.message}\n`, () =>
        process.exit(EXIT_CANNOT_RUN_HERE),
      );
    }
  });
}

let hasCrashed = false;

/**
 * Reports an unexpected error as an internal error and exits. Prints one line and the path of a file with the details.
 */
async function exitWithInternalError(error: unknown): Promise<void> {
  if (hasCrashed) return;
  hasCrashed = true;
  try {
    const { printError } = await import('./print-error.ts');
    flushAndExit(printError(error, createProcessIo()));
  } catch {
    // The module that prints errors cannot be loaded either, usually for the same reason.
    const { code, message = String(error) } = error as Partial<NodeJS.ErrnoException>;
    process.stderr.write(`chaos: ${message}\n`);
    flushAndExit(code === undefined ? EXIT_BUG : EXIT_CANNOT_RUN_HERE);
  }
}

// The reader of a pipe may exit early (`chaos list faults | head -1`). The command continues and keeps its exit code.
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') writeError ??= error;
  });
}
process.on('uncaughtException', (error) => void exitWithInternalError(error));

void main(process.argv.slice(2)).then((code) => {
  if (!hasCrashed) flushAndExit(code);
}, exitWithInternalError);

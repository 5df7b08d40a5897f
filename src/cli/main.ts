#!/usr/bin/env node
import { closeSync, openSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { formatMainHelp } from './help.ts';
import { createProcessIo } from './io.ts';

/** Of exit-code.ts, which would load what `--version` does without. */
const CANNOT_RUN_HERE = 69;
const BUG = 70;

// until it is known how it went: an end that nobody saw coming is no success
process.exitCode = BUG;

/** `--version` and `--help` load nothing else: they answer as fast as node starts. */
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
    io.out(formatMainHelp());
    return 0;
  }
  // said at once, and not by whatever would miss it first
  resolve(io.cwd);
  if (!canOpenFiles()) {
    io.err('chaos: too many open files\n  hint: increase the limit: ulimit -n 4096\n');
    return CANNOT_RUN_HERE;
  }
  const { dispatch } = await import('./dispatch.ts');
  return dispatch(first === 'help' ? [...argv.slice(1), '--help'] : argv, io);
}

/** Node opens modules side by side, and calls a package "not found" where it may open no more files. */
function canOpenFiles(): boolean {
  const open: number[] = [];
  try {
    while (open.length < 64) open.push(openSync('/dev/null', 'r'));
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EMFILE') return false;
    throw error;
  } finally {
    open.forEach((fd) => {
      closeSync(fd);
    });
  }
}

/** Why not all of the output could be written: a full disk, say. */
let writeError: NodeJS.ErrnoException | undefined;

/** Output in a pipe is written later: the process may end only when it is out. */
function flushAndExit(code: number): void {
  process.exitCode = code;
  process.stdout.write('', () => process.stderr.write('', () => exitProcess(code)));
}

function exitProcess(code: number): void {
  // an error of a stream is told in the next turn of the loop
  setImmediate(() => {
    if (writeError?.code === 'EIO') {
      // The terminal is gone. Node 20 would want to set it back, and abort: end as whoever does not listen ends.
      process.removeAllListeners('SIGHUP');
      process.kill(process.pid, 'SIGHUP');
    } else if (writeError === undefined) process.exit(code);
    else {
      process.stderr.write(`chaos: the output is incomplete: ${writeError.message}\n`, () =>
        process.exit(CANNOT_RUN_HERE),
      );
    }
  });
}

let hasCrashed = false;

/** Every error that nobody foresaw is our bug, wherever it was thrown: one line, and where the details are. */
async function exitWithInternalError(error: unknown): Promise<void> {
  if (hasCrashed) return;
  hasCrashed = true;
  try {
    const { printError: sayError } = await import('./print-error.ts');
    flushAndExit(sayError(error, createProcessIo()));
  } catch {
    // what would say it cannot be loaded either, and mostly for the same reason
    const { code, message = String(error) } = error as Partial<NodeJS.ErrnoException>;
    process.stderr.write(`chaos: ${message}\n`);
    flushAndExit(code === undefined ? BUG : CANNOT_RUN_HERE);
  }
}

// the reader of a pipe may leave early (`chaos list faults | head -1`): the work, and its exit code, go on
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') writeError ??= error;
  });
}
process.on('uncaughtException', (error) => void exitWithInternalError(error));

void main(process.argv.slice(2)).then((code) => {
  if (!hasCrashed) flushAndExit(code);
}, exitWithInternalError);

import { writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { ChaosError, errorMessage } from '../base/errors/chaos-error.ts';
import { EXIT, exitCodeForError } from '../orchestration/runner/exit-code.ts';
import type { Io } from './io.ts';
import { belongsToOtherUser } from '../base/linux/paths/cache-directory.ts';
import { toFileError } from '../base/linux/fs/file-error.ts';
import { makeDirectory } from '../base/linux/fs/make-directory.ts';
import { formatError } from '../base/errors/format-error.ts';

const DEBUG_HINT = 'run again with CHAOS_DEBUG=1';

/** Prints an error for the user and returns its exit code. The stack trace is printed only if CHAOS_DEBUG is set. */
export function printError(error: unknown, io: Io): number {
  if (error instanceof ChaosError && error.code !== 'bug') {
    io.err(`${formatError(error)}\n`);
    if (isDebugEnabled(io)) io.err(`${formatStack(error)}\n`);
    return exitCodeForError(error.code);
  }
  const fileFailure = toFileError(error, { operation: 'write' });
  if (fileFailure !== undefined) {
    io.err(`${formatError(fileFailure)}\n`);
    return exitCodeForError(fileFailure.code);
  }
  printInternalError(error, io);
  return EXIT.bug;
}

function printInternalError(error: unknown, io: Io): void {
  const details = isDebugEnabled(io) ? undefined : writeDetails(error, io);
  const [firstLine = ''] = errorMessage(error).split('\n');
  io.err(`chaos: internal error: ${firstLine}\n`);
  if (details !== undefined) io.err(`  details: ${details}\n`);
  if (isDebugEnabled(io)) io.err(`${formatStack(error)}\n`);
}

function writeDetails(error: unknown, io: Io): string | undefined {
  try {
    const stateDirectory = io.env['XDG_STATE_HOME'] ?? join(homedir(), '.local', 'state');
    if (belongsToOtherUser(stateDirectory)) return DEBUG_HINT;
    const directory = join(stateDirectory, 'chaos');
    makeDirectory(directory);
    const path = join(directory, 'last-internal-error.txt');
    writeFileSync(path, `${new Date().toISOString()}\n${formatStack(error)}\n`);
    return path;
  } catch {
    return DEBUG_HINT;
  }
}

function isDebugEnabled(io: Io): boolean {
  return (io.env['CHAOS_DEBUG'] ?? '') !== '';
}

/** Returns the stack trace of an error and of its causes. */
function formatStack(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const stack = error.stack ?? error.message;
  return error.cause === undefined ? stack : `${stack}\ncaused by: ${formatStack(error.cause)}`;
}

import { ChaosError, replaceControlCharacters } from '../base/errors/chaos-error.ts';
import type { Environment } from '../base/linux/process/environment.ts';
import { wrapLines } from './wrap-lines.ts';

/** The output streams and environment of a command. Only entry points take them from the process. */
export interface Io {
  /** Writes the command's result to standard output, which may be a pipe. */
  readonly out: (text: string) => void;
  /** Writes diagnostics: progress, warnings and errors. */
  readonly err: (text: string) => void;
  /**
   * Writes to standard output without replacing control characters. Use it for sanitized text that contains color
   * codes. If undefined, use `out`.
   */
  readonly writeRaw?: (text: string) => void;
  readonly outIsTty: boolean;
  readonly errIsTty: boolean;
  /** The terminal stream for progress output that is redrawn. Defaults to the standard error of this process. */
  readonly terminal?: NodeJS.WriteStream;
  readonly env: Environment;
  readonly cwd: string;
}

/** Returns true if standard error is a terminal on which progress can be redrawn. */
export function isLiveTerminal({ errIsTty, env }: Io): boolean {
  return errIsTty && env['CI'] === undefined && env['TERM'] !== 'dumb';
}

export function createProcessIo(): Io {
  return {
    out: (text) => void process.stdout.write(formatForStream(replaceControlCharacters(text), process.stdout)),
    err: (text) => void process.stderr.write(formatForStream(replaceControlCharacters(text), process.stderr)),
    writeRaw: (text) => void process.stdout.write(formatForStream(text, process.stdout)),
    outIsTty: process.stdout.isTTY,
    errIsTty: process.stderr.isTTY,
    env: process.env,
    get cwd() {
      return workingDirectory();
    },
  };
}

/**
 * @throws ChaosError 'cannot-run-here' if the working directory was removed, because relative paths cannot be resolved
 */
function workingDirectory(): string {
  try {
    return process.cwd();
  } catch (error) {
    throw new ChaosError('cannot-run-here', 'the working directory no longer exists', {
      hint: 'change to an existing directory',
      cause: error,
    });
  }
}

/** Wraps lines only for a terminal, not for files and pipes. */
function formatForStream(text: string, { isTTY, columns }: NodeJS.WriteStream): string {
  const lines = isTTY && columns > 0 ? wrapLines(text, columns) : text;
  return process.env['GITHUB_ACTIONS'] === 'true' ? escapeWorkflowCommands(lines) : lines;
}

/**
 * Escapes text that the GitHub Actions runner would execute as a workflow command: `::name::` at the start of a line,
 * and `##[name]` anywhere. The escapes do not change the meaning of JSON output.
 */
function escapeWorkflowCommands(text: string): string {
  return text.replaceAll(/^([^\S\n]*)::(?=[a-z].*::)/gimu, '$1\\u003a:').replaceAll('##[', '##\\u005b');
}

import { getTrimmedTail, type RequestFailure } from '../requests/failure.ts';
import { checkResponse, checkTruncatedResponse } from '../requests/match-response.ts';

interface FinishedCommand {
  /** Null if a signal terminated the program. */
  readonly code: number | null;
  readonly signal: string | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** `exec` on a node truncates stdout and stderr to this size each. */
const MAX_OUTPUT_BYTES = 2 ** 20;

/** POSIX reserves these exit codes in shells, `env` and `timeout`. The dynamic loader also exits with 127. */
const NOT_STARTED_CODES: ReadonlyMap<number, string> = new Map([
  [126, 'a program is not executable'],
  [127, 'a program, interpreter or library was not found'],
]);

/**
 * Matches the error that dash, bash or BusyBox ash prints when it cannot start a program. In a pipeline such as
 * `missing | grep x`, the exit code does not show this error.
 */
const SHELL_ERROR =
  /^(?:\S+: (?:line )?\d+|(?:\S*\/)?(?:ba|da|a)?sh): (?:exec: )?\S+: (?:(?:command |cannot execute: required file )?not found|Permission denied|No such file or directory|\S+: bad interpreter.*)$/m;

/**
 * Errors of interpreters that cannot open their script. They exit with 1 or 2, which a script that did run could also
 * return.
 */
const SCRIPT_ERRORS: readonly RegExp[] = [
  // dash. It reports line 0 for a script given on its command line, and `.` for a sourced script.
  /^\S+: (?:0|\d+: \.): (?:cannot|Can't) open .+$/m,
  // BusyBox ash
  /^(?:(?:\S*\/)?a?sh|\S+: (?:\.|source)(?:: line \d+)?): can't open '.+$/m,
  /^\S*python[\d.]*: (?:can't open file |can't find '__main__' |No module named |Error while finding module ).+$/m,
  /^Can't open perl script .+$/m,
];

/** Errors of coreutils, util-linux and BusyBox wrappers, such as `timeout`, that cannot start their program. */
const WRAPPER_ERRORS: readonly RegExp[] = [
  /^\S+: (?:failed to run command|failed to execute|can't execute) .+: (?:No such file or directory|Permission denied)$/m,
  /^(?:\S*\/)?(?:env|nice|xargs): .+: (?:No such file or directory|Permission denied)$/m,
];

const START_ERROR_PATTERNS: readonly RegExp[] = [SHELL_ERROR, ...SCRIPT_ERRORS, ...WRAPPER_ERRORS];

/**
 * Evaluates one run of a `command` probe against the expected exit code (`exit`) and output pattern (`expect`). Returns
 * null if the run succeeded.
 */
export function evaluateCommand(
  result: FinishedCommand,
  { exit, expect }: { readonly exit: number; readonly expect?: string | undefined },
): RequestFailure | null {
  const { code, signal, stdout, stderr } = result;
  const output = getTrimmedTail(stdout + stderr);
  if (code === null) {
    return { problem: 'crashed', detail: `the program was terminated by ${signal ?? 'a signal'}`, output };
  }
  const failure = detectStartFailure(code, stderr, exit) ?? checkExitCode(code, exit) ?? checkOutput(result, expect);
  if (failure === null) return null;
  const detail = `exit code ${code}, ${failure.detail ?? ''}`;
  return { problem: failure.problem, detail, exitCode: code, output: failure.output ?? output };
}

function detectStartFailure(code: number, stderr: string, expectedCode: number): RequestFailure | null {
  // A scenario with `exit: 127` tests whether a program is missing.
  if (code === expectedCode && NOT_STARTED_CODES.has(expectedCode)) return null;
  const [message] = START_ERROR_PATTERNS.flatMap((pattern) => pattern.exec(stderr)?.[0] ?? []);
  const detail =
    NOT_STARTED_CODES.get(code) ??
    (message === undefined ? undefined : `a program did not start: "${getTrimmedTail(message) ?? ''}"`);
  return detail === undefined ? null : { problem: 'not-started', detail };
}

function checkExitCode(code: number, expectedCode: number): RequestFailure | null {
  return code === expectedCode ? null : { problem: 'exit', detail: `expected ${expectedCode}` };
}

function checkOutput({ stdout, stderr }: FinishedCommand, expect?: string): RequestFailure | null {
  if (isTruncated(stdout)) return checkTruncatedResponse(stdout, expect, MAX_OUTPUT_BYTES);
  if (isTruncated(stderr)) return checkTruncatedResponse(stdout + stderr, expect, MAX_OUTPUT_BYTES);
  return checkResponse(stdout + stderr, expect);
}

function isTruncated(output: string): boolean {
  return new TextEncoder().encode(output).length >= MAX_OUTPUT_BYTES;
}

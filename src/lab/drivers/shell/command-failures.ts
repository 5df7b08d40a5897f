import { basename } from 'node:path';
import { explainRefusedSysctl } from '../../../base/linux/process/refused-sysctl.ts';
import { findMissingProgramAdvice, getMissingProgramAdvice } from '../../../model/service/missing-program.ts';
import { isExpectedFailure } from './expected-failures.ts';
import { isAllowedToFail, isHarmlessFailure, NOT_STARTED_CODES } from '../../../model/topology/harmless-failure.ts';
import { findHiddenErrors, isRedirectionErrorOf } from './hidden-errors.ts';
import type { CommandResult } from '../lab.ts';
import type { InnerFailure, TracedResult } from './traced-result.ts';
import { cutAtWord } from '../../../base/text/cut-at-word.ts';

export const MAX_QUOTED_CHARS = 2000;
const MAX_SEARCHED_LINES = 200;

/** Matches the progress lines of vtysh and curl, and the exit code that vtysh repeats for each daemon. */
const PROGRESS_METER =
  /^\[\d+\|\w+\] (?:done|sending|Configuration file\[.*\] processing failure)|^Waiting for children to finish|^ *(?:% Total|Dload) .* (?:Current|Speed)$|\r.*--:--:--/u;

/** The fields of the notice for a failed command. */
export interface CommandFailure {
  readonly message: string;
  /** Whether the node is configured as intended despite the failure. */
  readonly harmless: boolean;
}

/**
 * Describes the failures of a command that configures a node. Returns an empty list if it succeeded.
 * @param otherErrors error lines that the caller has recognized in the output
 */
export function listFailures(result: TracedResult, otherErrors: readonly string[] = []): readonly CommandFailure[] {
  const own = result.code === 0 ? [] : [{ message: formatCommandFailure(result), harmless: isHarmless(result) }];
  if (own.some(({ harmless }) => !harmless)) return own;
  const hidden = findHiddenErrors(result);
  const inner = (result.innerFailures ?? [])
    .filter((failure) => !isExpectedFailure(isAllowedToFail(result.argv) ? { ...failure, isHandled: true } : failure))
    .map((failure) => ({
      message: formatInnerFailure(failure, hidden, result.stderr),
      harmless: failure.unopenedFile === undefined && isHarmless(failure),
    }));
  const printed = [...hidden, ...otherErrors].filter(
    (line) => !inner.some(({ message, harmless }) => !harmless && message.includes(line)),
  );
  const failures = [...own, ...inner];
  if (printed.length > 0) {
    failures.push({ message: formatCommandFailure({ ...result, stderr: printed.join('; ') }), harmless: false });
  }
  if (result.unverified !== undefined) failures.push({ message: result.unverified, harmless: false });
  return [...new Map(failures.map((failure) => [failure.message, failure])).values()];
}

function isHarmless({ argv, code, stdout, stderr, innerFailures }: TracedResult): boolean {
  return isHarmlessFailure({ argv, code, output: stderr.trim() || stdout, isTraced: innerFailures !== undefined });
}

/** @param errors the errors in the shell's output. After `2>&1`, only they can show the reason. */
function formatInnerFailure(failure: InnerFailure, errors: readonly string[], output: string): string {
  const { argv, code, stderr, isMuted, isRetried, unopenedFile, path } = failure;
  const prefix = `${argv[0]?.split(' ', 1)[0]}: `;
  const ownError = isMuted
    ? 'its errors are discarded; add || true if it may fail'
    : output.split('\n', MAX_SEARCHED_LINES).find((line) => line.startsWith(prefix));
  const hint = code === 127 ? 'not found' : (ownError ?? '');
  const reason =
    errors.find((line) => isRedirectionErrorOf(failure, line)) ??
    (unopenedFile === undefined ? hint : `cannot open ${unopenedFile}`);
  const notes = [path === undefined ? [] : `(in ${path})`, isRetried === true ? '(retried)' : []].flat();
  return formatCommandFailure({ ...failure, argv: [...argv, ...notes], stderr: stderr || reason });
}

/** Example: `ip link add x: exit code 2: RTNETLINK answers: File exists`. */
export function formatCommandFailure({ argv, code, signal, stdout, stderr }: CommandResult): string {
  const lines = (stderr.trim() || stdout.trim()).split('\n').filter((line) => !PROGRESS_METER.test(line));
  const output = cutAtWord(lines.join('\n'), MAX_QUOTED_CHARS);
  const program = basename(argv[0]?.split(' ', 1)[0] ?? '');
  const advice =
    (NOT_STARTED_CODES.includes(code ?? 0) ? getMissingProgramAdvice(program) : undefined) ??
    findMissingProgramAdvice(output);
  const details = `${output === '' ? '' : `: ${output}`}${explainRefusedSysctl(output)}${advice === undefined ? '' : `; ${advice}`}`;
  const end = code === 0 ? 'continued after an error' : `exit code ${code}`;
  return `${argv.join(' ')}: ${signal ?? end}${details}`;
}

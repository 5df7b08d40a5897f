import { basename } from 'node:path';
import { unique } from '../../collections/lists.ts';
import { explainRefusedSysctl } from '../../linux/process/refused-sysctl.ts';
import { findMissingProgramAdvice, getMissingProgramAdvice } from '../../service/missing-program.ts';
import {
  EXISTS_ERROR,
  isAllowedToFail,
  isHarmlessFailure,
  isRemoval,
  MISSING_OBJECT_ERROR,
  NOT_STARTED_CODES,
} from './harmless-failure.ts';
import { isQuery } from './is-query.ts';
import type { CommandResult } from '../lab.ts';
import type { InnerFailure, TracedResult } from './traced-shell.ts';
import type { UntracedCommand } from './untraced-commands.ts';
import { cutAtWord } from '../../collections/cut-at-word.ts';

export const MAX_QUOTED_CHARS = 2000;

/** Matches the errors that show that the image or the kernel lacks something. No module has to be loaded. */
export const MISSING_FEATURE_ERROR: RegExp =
  /^(?!.*modprobe)[^+\s].{0,200}: (?:command )?not found$|^(?:RTNETLINK answers|Error): .*(?:not supported|Unknown device type|kind is unknown)/u;
/** Matches the other errors of a shell, and of the programs that configure a node's network. */
const ERROR =
  /^(?!.*modprobe)\S*sh: (?:line )?\d+: |^sh: can't |^(?:RTNETLINK answers: |Error: |Cannot find device |What is "|Illegal "|Unknown (?:qdisc|filter|action) |Command line is not complete|(?:Object|Command) ".*" is unknown|sysctl: |(?:ip6?tables|ebtables)\b.*: |ip: |SIOC\w+: )/u;
/** Captures the name of the shell or script, and the file. BusyBox prints no line number for `sh -c`. */
const REDIRECTION_ERROR =
  /^(\S+): (?:(?:eval: )?(?:line )?\d+: |(?<=sh: ))(?:eval: )?(?:(?:can't|cannot) (?:open|create) |(?=\S+: No such file))([^:]*)/u;
/** Matches a command whose redirection error goes to a file: `x 2>log >file`, or `sh -c 'x >file' 2>log`. */
const DIVERTED_ERRORS = /(?:[2&]>>?(?![&>])|> ?[^\s"']+ 2>&1).*[<>]|sh -\w*c .*["'] .*(?:[2&]>(?!&)|>.* 2>&1)/u;
/** Matches the errors for something that exists already, or that was removed already. */
const HARMLESS_ERROR =
  /File exists|already (?:assigned|exists)|No such process|Cannot assign requested address|[Aa]ddress not found|Cannot delete qdisc|Bad rule|Terminated|Killed/u;
/** Matches the words with which any program reports an error. */
const ERROR_WORD =
  /^(?!\+|.*warn).*\b(?:error|fatal|emerg|fail(?:ed|ure)|can(?:not|'t)|could not|unable|invalid|unknown|unrecognized|denied|refused|no such|usage)\b/iu;
const SHELL_ERROR = /^\S*sh: /u;
const NETWORK_PROGRAM = /^(?:ip|tc|bridge|brctl|sysctl|ip6?tables\S*|ebtables|nft|ifconfig|route|vtysh)$/u;
/** Matches the programs that configure nothing, besides those of `isQuery`. */
const TEXT_PROGRAM = /^(?:printf|date|seq|awk|cut|tr|sort|sync|logger|pwd|uname)$/u;
/** Matches the commands in a shell whose exit code is an answer, or whose failure changes nothing. */
const HARMLESS_COMMAND = /^(?:\S*\/)?(?:modprobe|expr|id|getent|cmp|diff|mountpoint)(?: |$)|\bstatus(?: *[\d&]?>|$)/u;
/** The exit codes after timeout(1), SIGINT, SIGKILL, SIGPIPE and SIGTERM. */
const STOPPED_CODES = [124, 130, 137, 141, 143];
/** Matches the progress lines of vtysh and curl, and the exit code that vtysh repeats for each daemon. */
const PROGRESS_METER =
  /^\[\d+\|\w+\] (?:done|sending|Configuration file\[.*\] processing failure)|^Waiting for children to finish|^ *(?:% Total|Dload) .* (?:Current|Speed)$|\r.*--:--:--/u;
const MAX_ERRORS = 4;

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
      message: formatInnerFailure(failure, hidden),
      harmless: failure.unopenedFile === undefined && isHarmless(failure),
    }));
  const printed = [...hidden, ...otherErrors].filter(
    (line) => !inner.some(({ message, harmless }) => !harmless && message.includes(line)),
  );
  const failures = [...own, ...inner];
  if (printed.length > 0) {
    failures.push({ message: formatCommandFailure({ ...result, stderr: printed.join('; ') }), harmless: false });
  }
  const muted = listUnchecked(result).find(
    (each) => each.isRedirectionMuted || (each.isMuted && runsSetupProgram(each)),
  );
  if (muted !== undefined) failures.push({ message: explainMutedCommand(muted), harmless: false });
  return [...new Map(failures.map((failure) => [failure.message, failure])).values()];
}

function isHarmless({ argv, code, stdout, stderr, innerFailures }: TracedResult): boolean {
  return isHarmlessFailure({ argv, code, output: stderr.trim() || stdout, isTraced: innerFailures !== undefined });
}

function isExpectedFailure({
  argv: [command = ''],
  code,
  stderr,
  isHandled,
  isMuted,
  unopenedFile,
}: InnerFailure): boolean {
  if (unopenedFile !== undefined) return isHandled;
  if (HARMLESS_COMMAND.test(command) || STOPPED_CODES.includes(code ?? 0)) return true;
  if (isHandled && / --?(?:version|help)\b/u.test(command)) return true;
  if (code === 127 || stderr.split('\n').some((line) => MISSING_FEATURE_ERROR.test(line))) return false;
  // A background job is started for its effect. A ping has that effect even without a reply.
  if (command.endsWith('&')) return /\b\w*ping6?\b|\b(?:p?kill|killall)\b/u.test(command);
  const isTest = isQuery(['sh', '-c', command.replace(/ && \.\.\.$/u, '')]) && (isMuted || !command.startsWith('cat '));
  if (isHandled || isTest) return true;
  if (command.endsWith('&& ...')) return false;
  // A script that discards such an error was written to run twice.
  if (EXISTS_ERROR.test(stderr)) return isMuted || /^(?:mkdir|ln) /u.test(command);
  return isHarmlessFailure({ argv: [command], code, output: stderr });
}

/** @param errors the errors in the shell's output. After `2>&1`, only they can show the reason. */
function formatInnerFailure(failure: InnerFailure, errors: readonly string[]): string {
  const { code, stderr, isMuted, unopenedFile } = failure;
  const hint = code === 127 ? 'not found' : isMuted ? 'its errors are discarded; add || true if it may fail' : '';
  const reason =
    errors.find((line) => isRedirectionErrorOf(failure, line)) ??
    (unopenedFile === undefined ? hint : `cannot open ${unopenedFile}`);
  return formatCommandFailure({ ...failure, stderr: stderr || reason });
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
  return `${argv.join(' ')}: ${signal ?? `exit code ${code}`}${details}`;
}

export function explainMutedCommand({ text, path }: UntracedCommand): string {
  const command = `${cutAtWord(text, 200)}${path === undefined ? '' : ` (in ${path})`}`;
  return `chaos cannot tell whether ${command} worked, because its errors and its exit code are discarded; add || true if it may fail, or keep its errors`;
}

function runsSetupProgram({ words, isSubstituted }: UntracedCommand): boolean {
  const [program] = words;
  if (program === undefined || TEXT_PROGRAM.test(program)) return false;
  if (isQuery(words) || isRemoval(words.join(' ')) || HARMLESS_COMMAND.test(words.join(' '))) return false;
  return !isSubstituted || /^(?:ip|tc|bridge) .*\b(?:add|set|replace|change)\b|^sysctl .*=/u.test(words.join(' '));
}

/** Lists the commands that must work, although nothing checks their exit code. */
function listUnchecked({ argv, untraced }: TracedResult): readonly UntracedCommand[] {
  if (untraced === undefined || isAllowedToFail(argv)) return [];
  return untraced.commands.filter((each) => !each.isHandled && (each.files.length > 0 || runsSetupProgram(each)));
}

/** Returns whether the line can be an error of the command. */
function mayPrint({ words, files }: UntracedCommand, line: string): boolean {
  if (REDIRECTION_ERROR.test(line)) {
    return files.some(({ word }) => line.includes(word.replaceAll(/["']|[$`].*/gsu, '')));
  }
  const [program] = words;
  if (program === undefined) return false;
  if (line.includes(`${program}: `)) return true;
  return ERROR.test(line) && !SHELL_ERROR.test(line) && words.some((word) => NETWORK_PROGRAM.test(word));
}

/** Returns the error messages of a command that exited with 0. They show the failures that tracing cannot see. */
export function findHiddenErrors(result: TracedResult): readonly string[] {
  const { stdout, innerFailures = [], untraced: { commands, logs } = { commands: [], logs: '' } } = result;
  const stderr = `${result.stderr}\n${logs}`;
  const errorLines = new Set(splitLines(stderr));
  const unchecked = listUnchecked(result);
  const hasUncheckedProgram = unchecked.some(runsSetupProgram);
  const excused = commands.filter((each) => each.isHandled || (isQuery(each.words) && !unchecked.includes(each)));
  const removals = commands.map(({ words }) => words.join(' ')).filter(isRemoval);
  const unexplained = new Set(listUnhandledLines({ stdout, stderr }, innerFailures.filter(isExpectedFailure)));

  const isHarmlessError = (line: string): boolean => {
    // Even such an error skips the commands after `&&`.
    if (commands.some((each) => each.isChained && !isQuery(each.words) && mayPrint(each, line))) return false;
    const [, name = ''] = /["'](.+?)["']/u.exec(line) ?? [];
    const isRemoved = removals.some((text) => text.includes(name) || text.includes('$'));
    return HARMLESS_ERROR.test(line) || (MISSING_OBJECT_ERROR.test(line) && isRemoved && !REDIRECTION_ERROR.test(line));
  };
  const isFailure = (line: string): boolean => {
    if (MISSING_FEATURE_ERROR.test(line)) return true;
    const isKnownError = ERROR.test(line) || REDIRECTION_ERROR.test(line);
    if ((!isKnownError && !ERROR_WORD.test(line)) || line.includes('modprobe') || isHarmlessError(line)) return false;
    // A handled command does not explain an error that an unchecked one may have printed.
    if (unchecked.some((each) => mayPrint(each, line))) return true;
    if (!unexplained.has(line) || excused.some((each) => mayPrint(each, line))) return false;
    return isKnownError || (hasUncheckedProgram && errorLines.has(line));
  };
  return unique(splitLines(`${stdout}\n${stderr}`))
    .filter(isFailure)
    .slice(0, MAX_ERRORS);
}

/** Returns the distinct output lines that the handled failures do not explain. Each failure explains its error only once. */
export function listUnhandledLines(
  { stdout, stderr }: Pick<CommandResult, 'stdout' | 'stderr'>,
  handled: readonly InnerFailure[],
): readonly string[] {
  const counts = new Map<string, number>();
  const count = (line: string, change: number): void => {
    counts.set(line, (counts.get(line) ?? 0) + change);
  };
  const isLeft = (line: string): boolean => (counts.get(line) ?? 0) > 0;
  for (const line of splitLines(`${stdout}\n${stderr}`)) count(line, 1);
  // After `2>&1`, no report marks the position of a command's error.
  const merged = unique(splitLines(stdout)).filter((line) => REDIRECTION_ERROR.test(line));
  for (const failure of handled) {
    const lines = splitLines(failure.stderr);
    // The errors of a muted command are not in the output.
    if (!failure.isMuted) for (const line of unique(lines)) if (!REDIRECTION_ERROR.test(line)) count(line, -1);
    if (DIVERTED_ERRORS.test(failure.argv.join(' '))) continue;
    const own = [...lines.slice(-1), ...merged].find((line) => isLeft(line) && isRedirectionErrorOf(failure, line));
    if (own !== undefined) count(own, -1);
  }
  return [...counts.keys()].filter(isLeft);
}

function splitLines(text: string): readonly string[] {
  return text.split('\n').map((line) => cutAtWord(line, 500).trimEnd());
}

/** Returns whether the line can be the error of a redirection in the command, or in the script that it runs. */
function isRedirectionErrorOf({ argv: [command = ''], stderr, unopenedFile }: InnerFailure, line: string): boolean {
  const [, script = '', file] = REDIRECTION_ERROR.exec(line) ?? [];
  if (file === undefined) return false;
  if (unopenedFile !== undefined) return file === unopenedFile;
  const text = command.replaceAll(/["'\\]/gu, '');
  const precedesReport = stderr.endsWith(line);
  const name = basename(script);
  if (precedesReport && !/^(?:ba|da|a)?sh$/u.test(name) && text.split(/[ /]/u).includes(name)) return true;
  // A variable stands for any text, so it proves nothing by itself.
  return [...text.matchAll(/[<>] *([^\s<>&;|$]*)(\$?)/gu)].some(([, start = '', variable]) =>
    variable === '' ? file === start : file.startsWith(start) && (start !== '' || precedesReport),
  );
}

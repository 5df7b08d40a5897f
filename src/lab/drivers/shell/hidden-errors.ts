import { basename } from 'node:path';
import { cutAtWord } from '../../../base/text/cut-at-word.ts';
import { groupBy } from '../../../base/collections/group-by.ts';
import { unique } from '../../../base/collections/lists.ts';
import type { CommandResult } from '../lab.ts';
import { isExpectedFailure, listUnchecked, MISSING_FEATURE_ERROR, needsExitCode } from './expected-failures.ts';
import { isRemoval, MISSING_OBJECT_ERROR, SHELL } from '../../../model/topology/harmless-failure.ts';
import { isQuery } from './is-query.ts';
import type { InnerFailure, TracedResult, UntracedCommand } from './traced-result.ts';
import { isVtyshError } from './vtysh-errors.ts';

/** Matches the other errors of a shell, and of the programs that configure a node's network. */
const ERROR =
  /^(?!.*modprobe)\S*sh: (?:line )?\d+: |^sh: can't |^(?:RTNETLINK answers: |Error: |Cannot find device |What is "|Illegal "|Unknown (?:qdisc|filter|action) |Command line is not complete|(?:Object|Command) ".*" is unknown|sysctl: |(?:ip6?tables|ebtables)\b.*: |ip: |SIOC\w+: )/u;
/** Captures the name of the shell or script, and the file. BusyBox prints no line number for `sh -c`. */
const REDIRECTION_ERROR =
  /^(\S+): (?:(?:eval: )?(?:line )?\d+: |(?<=sh: ))(?:eval: )?(?:(?:can't|cannot) (?:open|create) |(?=\S+: No such file))([^:]*)/u;
/** Matches a command whose redirection error goes to a file: `x 2>log >file`, or `sh -c 'x >file' 2>log`. */
const DIVERTED_ERRORS = /(?:[2&]>>?(?![&>])|> ?[^\s"']+ 2>&1).*[<>]|sh -\w*c .*["'] .*(?:[2&]>(?!&)|>.* 2>&1)/u;
/** Matches the errors for something that exists already, was removed already, is optional or is awaited. */
const HARMLESS_ERROR =
  /File exists|already (?:assigned|exists)|No such process|Cannot assign requested address|[Aa]ddress not found|Cannot delete qdisc|Bad rule|Terminated|Killed|^Device ".*" does not exist|\/dev\/tcp\/|sh: connect: |\/vtysh\.conf /u;
/** Matches the words with which any program reports an error. */
const ERROR_WORD =
  /^(?!\+|.*warn).*\b(?:error|fatal|emerg|fail(?:ed|ure)|can(?:not|'t)|could not|unable|invalid|unknown|unrecognized|denied|refused|no such|not exist|not running|required|missing|usage)\b/iu;
const SHELL_ERROR = /^\S*sh: /u;
const NETWORK_PROGRAM = /^(?:ip|tc|bridge|brctl|sysctl|ip6?tables\S*|ebtables|nft|ifconfig|route)$/u;
const MAX_ERRORS = 4;

/** Returns the error messages of a command whose exit code is acceptable. They show the failures that tracing cannot see. */
export function findHiddenErrors(result: TracedResult): readonly string[] {
  const { stdout, innerFailures = [], untraced: { commands, logs } = { commands: [], logs: '' } } = result;
  const stderr = `${result.stderr}\n${logs}`;
  const copies = groupBy(splitLines(`${stdout}\n${stderr}`), (line) => line);
  const unchecked = listUnchecked(result);
  // vtysh exits with 0 after some errors.
  const unrecorded = unchecked.filter((each) => !needsExitCode(each) || (each.words[0] === 'vtysh' && !each.isRetried));
  const hasVtysh = unrecorded.some(({ words }) => words[0] === 'vtysh');
  const excused = commands.filter((each) => each.isHandled || (isQuery(each.words) && !unchecked.includes(each)));
  const removals = commands.flatMap(({ words, isMuted }) => (isMuted ? [] : words.join(' '))).filter(isRemoval);
  const expected = innerFailures.filter(isExpectedFailure);
  if (result.code !== 0) expected.push({ ...result, isHandled: true, isMuted: false });
  const unexplained = new Set(listUnhandledLines({ stdout, stderr }, expected));

  const isHarmlessError = (line: string): boolean => {
    const [, name = ''] = /["'](.+?)["']/u.exec(line) ?? [];
    const isRemoved =
      removals.some((text) => text.includes('$')) ||
      removals.filter((text) => text.includes(name)).length >= (copies.get(line)?.length ?? 1);
    return HARMLESS_ERROR.test(line) || (MISSING_OBJECT_ERROR.test(line) && isRemoved && !REDIRECTION_ERROR.test(line));
  };
  const isFailure = (line: string): boolean => {
    if (MISSING_FEATURE_ERROR.test(line)) return true;
    const isKnownError = ERROR.test(line) || REDIRECTION_ERROR.test(line);
    const mayBeError = isKnownError || ERROR_WORD.test(line) || (hasVtysh && isVtyshError(line));
    if (!mayBeError || line.includes('modprobe') || isHarmlessError(line)) return false;
    // A handled command does not explain an error that a command without a known exit code may have printed.
    const suspects = REDIRECTION_ERROR.test(line) ? unchecked : unrecorded;
    if (suspects.some((each) => mayPrint(each, line))) return true;
    return isKnownError && unexplained.has(line) && !excused.some((each) => mayPrint(each, line));
  };
  return [...copies.keys()].filter(isFailure).slice(0, MAX_ERRORS);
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
export function isRedirectionErrorOf(
  { argv: [command = ''], stderr, unopenedFile }: InnerFailure,
  line: string,
): boolean {
  const [, script = '', file] = REDIRECTION_ERROR.exec(line) ?? [];
  if (file === undefined) return false;
  if (unopenedFile !== undefined) return file === unopenedFile;
  const text = command.replaceAll(/["'\\]/gu, '');
  const precedesReport = stderr.endsWith(line);
  const name = basename(script);
  if (precedesReport && !SHELL.test(name) && text.split(/[ /]/u).includes(name)) return true;
  // A variable stands for any text, so it proves nothing by itself.
  return [...text.matchAll(/[<>] *([^\s<>&;|$]*)(\$?)/gu)].some(([, start = '', variable]) =>
    variable === '' ? file === start : file.startsWith(start) && (start !== '' || precedesReport),
  );
}

/** Returns whether the line can be an error of the command. */
function mayPrint({ words, files }: UntracedCommand, line: string): boolean {
  if (REDIRECTION_ERROR.test(line)) {
    return files.some(({ word }) => line.includes(word.replaceAll(/["']|[$`].*/gsu, '')));
  }
  const [program] = words;
  if (program === undefined) return false;
  if (line.includes(`${program}: `)) return ERROR.test(line) || ERROR_WORD.test(line);
  if (program === 'vtysh') return isVtyshError(line);
  const isNetworkError = ERROR.test(line) && !SHELL_ERROR.test(line);
  return isNetworkError && words.some((word) => NETWORK_PROGRAM.test(word));
}

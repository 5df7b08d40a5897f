import { unique } from '../collections/lists.ts';
import type { CommandResult } from './lab.ts';

/** Matches the errors that show that the image or the kernel lacks something. No module has to be loaded. */
const MISSING_FEATURE_ERROR =
  /^(?!.*modprobe)[^+\s].{0,200}: (?:command )?not found$|^(?:RTNETLINK answers|Error): .*(?:not supported|Unknown device type|kind is unknown)/u;
/** Matches the other errors of a shell, and of the programs that configure a node's network. */
const ERROR =
  /^(?!.*modprobe)\S*sh: (?:line )?\d+: |^sh: can't |^(?:RTNETLINK answers: |Error: |Cannot find device |What is "|Illegal "|Unknown (?:qdisc|filter|action) |Command line is not complete|(?:Object|Command) ".*" is unknown|sysctl: |(?:ip6?tables|ebtables)\b.*: |ip: |SIOC\w+: )/u;
/** Matches the errors for something that exists already, or that was removed already. */
const HARMLESS_ERROR =
  /File exists|already (?:assigned|exists)|No such process|Cannot assign requested address|[Aa]ddress not found|Cannot delete qdisc|Bad rule|Terminated|Killed/u;
const MISSING_OBJECT_ERROR = /Cannot find|can't find|No such (?:file|device)|does not exist|Invalid handle|No chain/u;
const REMOVAL = /\b(?:del|delete|flush)\b| -[DFX] /u;
const ERROR_HANDLING = /\|\||\b(?:if|until|while) /u;
const MAX_ERRORS = 4;

/**
 * Returns the errors of a command that exited with 0. A shell returns only the exit code of its last command, so an
 * earlier one may have failed. If the command tests for failures itself, only a missing feature counts.
 */
export function findHiddenErrors({ argv, stdout, stderr }: CommandResult): readonly string[] {
  const lines = `${stdout}\n${stderr}`.split('\n').map((line) => line.slice(0, 500).trimEnd());
  // With `set -x`, the output shows the commands of a script file.
  const mayRemove = REMOVAL.test([...argv, ...lines.filter((line) => line.startsWith('+'))].join(' '));
  const handlesErrors = ERROR_HANDLING.test(argv.join(' '));
  const isExpected = (line: string): boolean =>
    handlesErrors || HARMLESS_ERROR.test(line) || (mayRemove && MISSING_OBJECT_ERROR.test(line));
  const errors = lines.filter((line) => MISSING_FEATURE_ERROR.test(line) || (ERROR.test(line) && !isExpected(line)));
  return unique(errors).slice(0, MAX_ERRORS);
}

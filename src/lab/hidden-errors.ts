import { unique } from '../collections/lists.ts';
import type { CommandResult } from './lab.ts';

/** Matches the errors of a shell, and of the programs that configure a node's network. */
const ERROR =
  /^[^+\s].{0,200}: (?:command )?not found$|^(?:RTNETLINK answers: |Error: |Cannot find device |sysctl: |(?:ip6?tables|ebtables)\b.*: |ip: |SIOC\w+: )/u;
/** Matches the errors for something that exists already, or that was removed already. */
const HARMLESS_ERROR =
  /File exists|already (?:assigned|exists)|No such process|Cannot assign requested address|(?:ipv[46]: |Error: )[Aa]ddress not found|Cannot delete qdisc|Bad rule/u;
const MISSING_OBJECT_ERROR = /Cannot find|can't find|No such (?:file|device)|does not exist|Invalid handle|No chain/u;
const REMOVAL = /\b(?:del|delete|flush)\b| -[DFX] /u;
const MAX_ERRORS = 4;

/**
 * Returns the errors of a command that exited with 0. A shell returns only the exit code of its last command, so an
 * earlier one may have failed.
 */
export function findHiddenErrors({ argv, stdout, stderr }: CommandResult): readonly string[] {
  const lines = `${stdout}\n${stderr}`.split('\n').map((line) => line.slice(0, 500).trimEnd());
  // With `set -x`, the output shows the commands of a script file.
  const mayRemove = REMOVAL.test([...argv, ...lines.filter((line) => line.startsWith('+'))].join(' '));
  const isHarmless = (line: string): boolean =>
    HARMLESS_ERROR.test(line) || (mayRemove && MISSING_OBJECT_ERROR.test(line));
  return unique(lines.filter((line) => ERROR.test(line) && !isHarmless(line))).slice(0, MAX_ERRORS);
}

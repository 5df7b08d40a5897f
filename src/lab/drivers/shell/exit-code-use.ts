import { basename } from 'node:path';
import { SHELL } from '../../../model/topology/harmless-failure.ts';
import { getName, listWords, parseScript, repeatsUntilSuccess, type Outputs, type ScriptPart } from './script-parts.ts';
import type { Obstacle } from './traced-result.ts';

/** How a piece of shell code is called. */
export interface Caller {
  /** The caller's use of the exit code. After `|| true`, all failures inside the command are `optional`. */
  readonly exitCode: 'reported' | 'handled' | 'optional' | 'lost';
  readonly outputs: Outputs;
  readonly directories: readonly string[];
  /** The functions that the calling shell has defined. */
  readonly functions?: Set<string>;
  readonly isTraced?: boolean;
  readonly isStrict?: boolean;
  readonly isSubstituted?: boolean;
  readonly isRetried?: boolean;
  readonly hasTimeLimit?: boolean;
  readonly isSourced?: boolean;
  readonly hasOtherPath?: boolean;
  readonly path?: string | undefined;
}

const FAILING_EXIT = /^exit +[^0 ]/u;

export function findExitCodeUse(part: ScriptPart, script: Caller): Caller['exitCode'] {
  if (part.isOptional || script.exitCode === 'optional') return 'optional';
  const isTraced = script.isTraced === true && part.scope === 'script';
  if (part.isRetried && !isTraced && (script.hasTimeLimit === true || !repeatsUntilSuccess(part))) return 'lost';
  if (part.isHandled) return 'handled';
  // vtysh ignores errors in its input.
  if (basename(listWords(part).join(' ')) === 'vtysh') return 'lost';
  if (part.endsJob) return 'lost';
  const isStrict = script.isStrict === true;
  // With `set -e`, a command before `|` ends its subshell before it can report anything.
  if (part.scope !== 'script' || (isStrict && part.isPiped === true && !part.source.includes('pipefail')))
    return 'lost';
  if (getName(part.node) === 'exec' && listWords(part)[0] !== 'exec') return script.exitCode;
  if (script.isTraced === true) return 'reported';
  const ignoresErrexit = part.isChained || part.calls?.some((call) => call.isHandled || call.isChained) === true;
  return part.isFinal || (isStrict && !ignoresErrexit) ? script.exitCode : 'lost';
}

export function findObstacle({ text }: ScriptPart, words: readonly string[], script: Caller): Obstacle | undefined {
  if (script.exitCode === 'lost' && script.isSourced !== true && FAILING_EXIT.test(text)) return 'lost-exit';
  if (!/^\w[\w.+-]*$/u.test(words[0] ?? '')) return 'program-path';
  return script.hasOtherPath === true ? 'search-path' : undefined;
}

/** Returns whether the command runs shell code from a pipe, or from a file that the same script writes. */
export function runsGeneratedScript(
  { source, node, endsJob }: ScriptPart,
  [program = '', operand]: readonly string[],
): boolean {
  if (endsJob) return false;
  const { truncations } = parseScript(source);
  if (!SHELL.test(program)) return program.endsWith('.sh') && truncations.has(program);
  const followsPipe = /[^|]\|\s*$/u.test(source.slice(Math.max(0, node.pos - 20), node.pos));
  return truncations.has(operand) || (followsPipe && /^-s?$/u.test(operand ?? '-'));
}

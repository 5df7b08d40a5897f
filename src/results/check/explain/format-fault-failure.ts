import type { NodeFaultEvent } from '../../../model/events/events.ts';

/** Matches the error of an undo command whose result differs from the snapshot (see `runUndoCommand`). */
const NOT_RESTORED_PATTERN = /: (the [^:]+ was not restored): ([+-] .*?)( \(.*\))?$/u;

/** Matches the command line before an error that already names the program. */
const REPEATED_PROGRAM_PATTERN = /^(\S+)(?: .*)?: (?='\1' was not found)/u;

/**
 * Describes a problem of a node fault, for example "step 'cut' could not be injected on r1: zebra is not running". The
 * log stores the problem as 'r1: zebra is not running'.
 */
export function formatFaultFailure(
  { step, edge }: Pick<NodeFaultEvent, 'step' | 'edge'>,
  problem: string,
  nodes: readonly string[],
): string {
  const node = nodes.find((name) => problem.startsWith(`${name}: `));
  const location = node === undefined ? '' : ` on ${node}`;
  const outcome = `step '${step}' could not be ${edge === 'on' ? 'injected' : 'undone'}${location}`;
  const [, summary, difference = '', details = ''] = NOT_RESTORED_PATTERN.exec(problem) ?? [];
  if (summary !== undefined) {
    const lines = difference.split(/, (?=[+-] )/u).map(describeChangedLine);
    return `${outcome}, because ${summary}: ${lines.join(', ')}${details}`;
  }
  const reason = node === undefined ? problem : problem.slice(`${node}: `.length);
  return `${outcome}: ${withoutRepeatedProgram(reason)}`;
}

export function withoutRepeatedProgram(problem: string): string {
  return problem.replace(REPEATED_PROGRAM_PATTERN, '');
}

/** Turns '+ interface eth1 > shutdown' into "'shutdown' remains under 'interface eth1'". */
function describeChangedLine(change: string): string {
  const [line = '', ...blocks] = change.slice(2).split(' > ').reverse();
  const state = change.startsWith('+') ? 'remains' : 'is missing';
  return `'${line}' ${state}${blocks.map((block) => ` under '${block}'`).join('')}`;
}

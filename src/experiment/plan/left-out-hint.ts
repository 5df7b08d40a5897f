import type { Problem } from '../../base/errors/chaos-error.ts';
import type { Topology } from '../../model/topology/topology.ts';

/** Adds a hint to a problem about a name that the lab file may have, but that `without` has removed. */
export function explainLeftOutNodes(problem: Problem, { leftOut = [] }: Topology): Problem {
  const { near: _near, ...withoutSuggestion } = problem;
  if (leftOut.length === 0 || !/\b(?:no|not|unknown)\b/u.test(problem.message)) return problem;
  const quoted = [...problem.message.matchAll(/(?<=['"])[^'"\s]+(?=['"])/gu)];
  const names = new Set(quoted.flatMap(([text]) => text.split('~').map((end) => end.split(':')[0])));
  const node = leftOut.find((name) => names.has(name));
  if (node !== undefined) return { ...withoutSuggestion, hint: `'without' leaves out the node ${node} and its links` };
  // A link can also be named by its other end, or by a name of its own.
  if (problem.hint !== undefined || !/\b(?:no|unknown) (?:link|port)\b/u.test(problem.message)) return problem;
  return { ...problem, hint: `'without' leaves out the links of ${leftOut.join(', ')}` };
}

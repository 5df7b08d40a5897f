import { substituteParams } from '../../scenario/params.ts';
import { notInLab } from '../../scenario/refusal.ts';
import { addIssues } from '../../scenario/schema-problems.ts';
import type { StepData } from '../../scenario/schema-step.ts';
import { commandLine } from '../../scenario/units.ts';
import type { YamlPath } from '../../scenario/yaml.ts';
import { conditionsAt } from '../conditions.ts';
import type { PlannedAct, PlannedGuard } from '../plan.ts';
import { lengthAt } from '../plan-context.ts';
import type { WatchedContext } from '../plan-context.ts';
import { PLAIN_MESSAGES } from '../../scenario/issue-text.ts';

const argvSchema = commandLine();

/** Where an act does not say how long its command may take. */
export const ACT_WITHIN_NS = 60e9;

/** `act: {argv, as, rc, within}`; undefined: none, or a problem */
export function actOf(
  context: WatchedContext,
  path: YamlPath,
  { act }: StepData,
): PlannedAct | undefined {
  if (act === undefined) return undefined;
  const at = [...path, 'act'];
  const command = commandOf(context, [...at, 'argv'], act.argv);
  const as = nameOf(context, [...at, 'as'], act.as);
  const withinNs = lengthAt(context, [...at, 'within'], act.within, {
    fallbackNs: ACT_WITHIN_NS,
    positive: true,
  });
  const node = context.topology.nodes.find(({ name }) => name === as)?.name;
  if (node === undefined && as !== undefined) {
    const names = context.topology.nodes.map(({ name }) => name);
    context.problems.refuse([...at, 'as'], notInLab('node', as, names));
  }
  if (withinNs === undefined || node === undefined || command === undefined) return undefined;
  return { node, argv: command, rc: act.rc ?? 0, withinNs };
}

/** Parameters and `$$` as in the faults; undefined: a problem */
function commandOf(
  { problems, params }: WatchedContext,
  path: YamlPath,
  argv: readonly string[],
): readonly string[] | undefined {
  const before = problems.count;
  const given = substituteParams(problems, path, argv, params);
  if (problems.count > before) return undefined;
  const result = argvSchema.safeParse(given, PLAIN_MESSAGES);
  if (result.success) return result.data;
  addIssues(problems, path, result.error, argvSchema);
  return undefined;
}

function nameOf(
  { problems, params }: WatchedContext,
  path: YamlPath,
  text: string,
): string | undefined {
  const name = substituteParams(problems, path, text, params);
  return name === undefined || typeof name === 'string' ? name : text;
}

/** `guard: {name, when, for, then}`; undefined: none, or a problem */
export function guardOf(
  context: WatchedContext,
  path: YamlPath,
  { id, guard }: StepData,
): PlannedGuard | undefined {
  if (guard === undefined) return undefined;
  const at = [...path, 'guard'];
  const conditions = conditionsAt(context, [...at, 'when'], guard.when);
  const holdNs = lengthAt(context, [...at, 'for'], guard.for, { fallbackNs: 0 });
  if (conditions === undefined || holdNs === undefined) return undefined;
  return { name: guard.name ?? id, conditions, holdNs, then: guard.then };
}

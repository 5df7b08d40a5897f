import { substituteParams } from '../../scenario/params.ts';
import { rejectUnknownName } from '../../scenario/rejection.ts';
import { parseWithSchema } from '../../scenario/schema-problems.ts';
import type { StepData } from '../../scenario/schema-step.ts';
import { commandLine } from '../../scenario/units.ts';
import type { YamlPath } from '../../scenario/yaml.ts';
import { parseConditionsAt } from '../conditions.ts';
import type { PlannedAction, PlannedGuard } from '../plan.ts';
import { parseDurationAt, type SignalPlanContext } from '../plan-context.ts';

const argvSchema = commandLine();

export const DEFAULT_ACTION_TIMEOUT_NS = 60e9;

/** Plans `act: {argv, as, rc, within}`. Returns undefined if the step has no action, or after reporting a problem. */
export function planAction(context: SignalPlanContext, path: YamlPath, { act }: StepData): PlannedAction | undefined {
  if (act === undefined) return undefined;
  const sectionPath = [...path, 'act'];
  const command = resolveCommand(context, [...sectionPath, 'argv'], act.argv);
  const nodeName = resolveName(context, [...sectionPath, 'as'], act.as);
  const withinNs = parseDurationAt(context, [...sectionPath, 'within'], act.within, {
    fallbackNs: DEFAULT_ACTION_TIMEOUT_NS,
    positive: true,
  });
  if (nodeName === undefined) return undefined;
  const nodeNames = context.topology.nodes.map(({ name }) => name);
  if (!nodeNames.includes(nodeName)) {
    context.problems.addRejection([...sectionPath, 'as'], rejectUnknownName('node', nodeName, nodeNames));
    return undefined;
  }
  if (withinNs === undefined || command === undefined) return undefined;
  return { node: nodeName, argv: command, rc: act.rc ?? 0, withinNs };
}

/** Substitutes parameters and `$$`, as for faults. Returns undefined after reporting a problem. */
function resolveCommand(
  { problems, params }: SignalPlanContext,
  path: YamlPath,
  argv: readonly string[],
): readonly string[] | undefined {
  const problemCount = problems.count;
  const substituted = substituteParams(problems, path, argv, params);
  if (problems.count > problemCount) return undefined;
  return parseWithSchema(problems, path, argvSchema, substituted).data;
}

function resolveName({ problems, params }: SignalPlanContext, path: YamlPath, text: string): string | undefined {
  const name = substituteParams(problems, path, text, params);
  return name === undefined || typeof name === 'string' ? name : text;
}

/** Plans `guard: {name, when, for, then}`. Returns undefined if the step has no guard, or after reporting a problem. */
export function planGuard(
  context: SignalPlanContext,
  path: YamlPath,
  { id, guard }: StepData,
): PlannedGuard | undefined {
  if (guard === undefined) return undefined;
  const sectionPath = [...path, 'guard'];
  const conditions = parseConditionsAt(context, [...sectionPath, 'when'], guard.when);
  const holdNs = parseDurationAt(context, [...sectionPath, 'for'], guard.for, { fallbackNs: 0 });
  if (conditions === undefined || holdNs === undefined) return undefined;
  return { name: guard.name ?? id, conditions, holdNs, then: guard.then };
}

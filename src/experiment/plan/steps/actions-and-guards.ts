import { createRandomStream } from '../../../plugins/fault/random.ts';
import { substituteParams } from '../../../input/scenario/params.ts';
import { rejectUnknownName } from '../../../input/scenario/rejection.ts';
import { parseWithSchema } from '../../../input/scenario/schema/schema-problems.ts';
import type { StepData } from '../../../input/scenario/schema/schema-step.ts';
import { commandLine } from '../../../input/scenario/units.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import { parseConditionsAt } from '../conditions.ts';
import type { PlannedAction, PlannedGuard } from '../plan.ts';
import { parseDurationAt, type SignalPlanContext } from '../plan-context.ts';
import { planSelection, toPlaceholder } from '../target/dynamic-target.ts';
import { escapeConditions, type SelectorContext } from '../target/parse-selectors.ts';
import type { ExampleHits } from './step-hits.ts';

const argvSchema = commandLine();

export const DEFAULT_ACTION_TIMEOUT_NS = 60e9;

/** Plans `act: {argv, as, rc, within}`. Returns undefined if the step has no action, or after reporting a problem. */
export function planAction(
  context: SelectorContext,
  path: YamlPath,
  { act }: StepData,
  randomKey: string,
): { readonly act: PlannedAction; readonly hits: ExampleHits } | undefined {
  if (act === undefined) return undefined;
  const { problems, params, topology, seed } = context;
  const sectionPath = [...path, 'act'];
  const command = resolveCommand(context, [...sectionPath, 'argv'], act.argv);
  const problemCount = problems.count;
  const written = substituteParams(problems, [...sectionPath, 'as'], escapeConditions(act.as), params);
  const isSubstituted = problems.count === problemCount;
  const withinNs = parseDurationAt(context, [...sectionPath, 'within'], act.within, {
    fallbackNs: DEFAULT_ACTION_TIMEOUT_NS,
    positive: true,
  });
  if (!isSubstituted) return undefined;
  const random = createRandomStream(seed, 'pick', randomKey, 'act');
  const selection = planSelection(context, sectionPath, { as: written }, { as: 'name' }, random);
  if (selection === undefined) return undefined;
  const names = selection.examples.map(({ values }) => {
    const name = values['as'] ?? selection.written['as'];
    return typeof name === 'string' ? name : (act.as as string);
  });
  const nodeNames = topology.nodes.map(({ name }) => name);
  const unknownName = names.find((name) => !nodeNames.includes(name));
  if (unknownName !== undefined) {
    problems.addRejection([...sectionPath, 'as'], rejectUnknownName('node', unknownName, nodeNames));
    return undefined;
  }
  if (withinNs === undefined || command === undefined) return undefined;
  const [as] = selection.liveKeys;
  const node = as === undefined ? names.join() : String(toPlaceholder(as));
  return {
    act: { node, ...(as && { as }), argv: command, rc: act.rc ?? 0, withinNs },
    hits: { isLive: as !== undefined, examples: names.map((name) => [name]) },
  };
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

import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import type { FaultKind } from '../../../plugins/fault/fault.ts';
import type { PlannedFault, RoleTarget } from '../../../plugins/fault/planned-fault.ts';
import { mergeTargets } from '../../../plugins/fault/planned-fault.ts';
import { createRandomStream } from '../../../plugins/fault/random.ts';
import { getLiveSelectors, type SelectedKey, type TargetShape } from '../../../plugins/fault/target-selector.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import type { SignalPlanContext } from '../plan-context.ts';
import type { ExampleHits } from '../steps/step-hits.ts';
import { parseSelectedKeys, type SelectorContext } from './parse-selectors.ts';
import { getHitNodes, listExampleSelections, listPossibleFaults, resolveSelectedFault } from './resolve-roles.ts';
import { targetKeys } from './resolve-target.ts';
import { drawAtRandom, selectNames, type TargetSelection } from './select-names.ts';

type YamlMap = Readonly<Record<string, unknown>>;

/** The settings of a fault or action, after the choices that need only the seed. */
export interface PlannedSelection extends Pick<TargetSelection, 'chosen' | 'picked'> {
  /** The settings without selectors. A key in `liveKeys` has an example value. */
  readonly written: YamlMap;
  /** The keys that are selected when the step starts. */
  readonly liveKeys: readonly SelectedKey[];
  /** Selections for `liveKeys` that cover all candidates. It has one empty selection if there are no such keys. */
  readonly examples: readonly TargetSelection[];
}

/** Parses the selectors in `written`, and makes the picks from fixed names. Returns undefined after reporting a problem. */
export function planSelection(
  context: SelectorContext,
  path: YamlPath,
  written: YamlMap,
  shapes: Readonly<Record<string, TargetShape>>,
  random: RandomGenerator,
): PlannedSelection | undefined {
  const keys = parseSelectedKeys(context, path, written, shapes);
  if (keys === undefined) return undefined;
  const liveKeys = keys.filter((key) => getLiveSelectors(key).length > 0);
  const fixedKeys = keys.filter((key) => !liveKeys.includes(key));
  const fixed = selectNames(fixedKeys, context.groups, { read: () => ({ names: [] }), draw: drawAtRandom(random) });
  const results: readonly (TargetSelection | string)[] =
    liveKeys.length > 0 ? listExampleSelections(context, liveKeys) : [{ values: {}, chosen: {}, picked: [] }];
  const examples = results.filter((result) => typeof result !== 'string');
  const [example = results[0]!] = examples;
  if (typeof fixed !== 'string' && typeof example !== 'string') {
    const { values, chosen, picked } = fixed;
    return { written: { ...written, ...values, ...example.values }, chosen, picked, liveKeys, examples };
  }
  if (typeof fixed === 'string') {
    const hasSeveralPicks = fixedKeys.some(
      ({ lists }) => lists.flat().filter(({ type }) => type === 'pick').length > 1,
    );
    const hint = `with seed ${context.seed}, another pick took these names; picks must be valid for every seed that you run`;
    context.problems.add([...path, fixedKeys[0]!.key], fixed, hasSeveralPicks ? { hint } : {});
  } else {
    context.problems.add(
      [...path, liveKeys[0]!.key],
      `this target can never be selected; for example, ${example as string}`,
    );
  }
  return undefined;
}

export function listExampleHits(
  context: SignalPlanContext,
  kind: FaultKind<unknown>,
  { written, chosen, liveKeys, examples }: PlannedSelection,
): ExampleHits {
  return {
    isLive: liveKeys.some(({ key }) => key !== 'link'),
    examples: examples.map((example) =>
      getHitNodes(context, kind, { ...written, ...example.values }, { ...chosen, ...example.chosen }),
    ),
  };
}

/**
 * Plans a fault whose target is selected when its step starts. Returns undefined after reporting a problem.
 * @param params the parsed parameters. They are resolved, unless one of them is selected at that time too.
 */
export function planLiveFault(
  context: SignalPlanContext,
  path: YamlPath,
  kind: FaultKind<unknown>,
  params: unknown,
  selection: PlannedSelection,
): Omit<PlannedFault, 'kind'> | undefined {
  const { liveKeys: keys, examples } = selection;
  const [key, second] = keys.filter((each) => !(each.key in (kind.targetParams ?? {})));
  if (second !== undefined) {
    context.problems.addAtKey([...path, second.key], "a fault can use 'now' for only one of its targets", {
      hint: "this also applies to 'hit-by'",
    });
    return undefined;
  }
  const isFixedTarget = ([name]: readonly [string, unknown]): boolean =>
    targetKeys.includes(name) && keys.every((each) => each.key !== name);
  const written = Object.fromEntries(Object.entries(selection.written).filter(isFixedTarget));
  const target = { directions: [], endpoints: [] };
  const draft = { keys, written, chosen: selection.chosen, possible: target };
  const isValid = (example: TargetSelection | string): boolean =>
    typeof example === 'string' ||
    resolveSelectedFault(context, path, {
      kind,
      params,
      roles: draft,
      selection: example,
      random: createRandomStream(0),
    }) !== undefined;
  // Each candidate of a target key must be valid by itself. Parameters such as the sides of a partition are valid only
  // in combination, so one valid example is enough.
  if (key !== undefined && !listExampleSelections(context, keys, [false]).every(isValid)) return undefined;
  const possible = listPossibleFaults({ kind: kind.name, params, target, roles: draft }, kind, context);
  if (possible.length === 0) {
    isValid(examples.at(-1)!);
    return undefined;
  }
  const roles: RoleTarget = { ...draft, possible: mergeTargets(possible.map((fault) => fault.target)) };
  const placeholders = keys.filter((each) => each !== key).map((each) => [each.key, toPlaceholder(each)] as const);
  return { params: { ...(params as object), ...Object.fromEntries(placeholders) }, target, roles };
}

/** Returns a value for the key that describes its selectors. It stands in the parameters until the step starts. */
export function toPlaceholder({ shape, lists }: SelectedKey): string | readonly (string | readonly string[])[] {
  const items = lists.map((list) => list.map(({ type, text }) => (type === 'fixed' ? text : `(${text})`)));
  return shape === 'sides' ? items : shape === 'name' ? items.join() : items.flat();
}

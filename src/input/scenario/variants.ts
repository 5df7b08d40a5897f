// A variant is a named configuration of a scenario. Its name is the value of the implicit parameter `variant`, so run
// names, the history and reruns treat it like any swept parameter.
import { getOwn } from '../../base/collections/maps.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { ParamValue } from './expression/scope.ts';
import type { ScenarioData, VariantData } from './schema/schema.ts';
import { didYouMean } from '../../base/text/suggest-name.ts';

export const VARIANT_PARAM = 'variant';

export interface Variant extends VariantData {
  readonly name: string;
}

type Assignments = Readonly<Record<string, string>>;

/** Returns the variant of a run, or undefined if the scenario has no variants. */
export function findVariant({ variants }: ScenarioData, params: ReadonlyMap<string, ParamValue>): Variant | undefined {
  return variants && getVariant(variants, params.get(VARIANT_PARAM));
}

/** @throws ChaosError 'usage' if the name is missing or unknown */
export function getVariant(variants: Readonly<Record<string, VariantData>>, name: ParamValue | undefined): Variant {
  const names = Object.keys(variants);
  if (typeof name !== 'string') {
    throw new ChaosError('usage', `the scenario has variants, and one of them must be selected: ${names.join(', ')}`, {
      hint: `add --variant ${names[0] ?? ''}, or set: { variant: '${names[0] ?? ''}' } in the library`,
    });
  }
  const variant = getOwn(variants, name);
  if (variant !== undefined) return { ...variant, name };
  throw new ChaosError('usage', `the scenario has no variant '${name}'`, {
    hint: didYouMean(name, names) ?? `available variants: ${names.join(', ')}`,
  });
}

/**
 * Returns the parameter assignments of each selected variant, in file order. Without a selection, all variants are
 * selected. A scenario without variants gives just `set`.
 * @param selected the values of `--variant`
 * @throws ChaosError 'usage'
 */
export function selectVariants(data: ScenarioData, set: Assignments, selected: readonly string[] = []): Assignments[] {
  const { variants } = data;
  if (variants === undefined) {
    if (selected[0] === undefined) return [set];
    const hasParam = getOwn(data.params ?? {}, VARIANT_PARAM) !== undefined;
    throw new ChaosError('usage', `--variant ${selected[0]}: the scenario has no 'variants'`, {
      ...(hasParam && { hint: `to set its parameter, use --set variant=${selected[0]}` }),
    });
  }
  const { [VARIANT_PARAM]: assigned, ...others } = set;
  if (assigned !== undefined && selected.length > 0) {
    throw new ChaosError('usage', '--variant and --set variant=NAME cannot be used together');
  }
  const wanted = (assigned === undefined ? selected : [assigned]).map((name) => getVariant(variants, name).name);
  // The history tells runs apart by the order of their assignments, so the variant always comes first.
  return Object.keys(variants)
    .filter((name) => wanted.length === 0 || wanted.includes(name))
    .map((name) => ({ [VARIANT_PARAM]: name, ...others }));
}

/**
 * Returns the parameter assignments for a command that works with a single variant.
 * @throws ChaosError 'usage' if the scenario has several variants and none is selected
 */
export function selectOneVariant(data: ScenarioData, set: Assignments, selected?: string): Assignments {
  const [first = set, ...others] = selectVariants(data, set, selected === undefined ? [] : [selected]);
  if (others.length > 0) getVariant(data.variants ?? {}, undefined);
  return first;
}

/** Returns the variant that a value of `only` names, or undefined if it is a condition such as `$loss > 10%`. */
export function parseVariantName(only: string | undefined): string | undefined {
  const word = only?.trim() ?? '';
  return /^[A-Za-z_][\w-]*$/.test(word) && word !== 'true' && word !== 'false' ? word : undefined;
}

/** Returns true if a step, measure or check has `only: NAME` with the name of another variant. */
export function belongsToOtherVariant(only: string | undefined, params: ReadonlyMap<string, ParamValue>): boolean {
  const name = parseVariantName(only);
  return name !== undefined && name !== params.get(VARIANT_PARAM);
}

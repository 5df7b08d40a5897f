import { getOwn } from '../../../base/collections/maps.ts';
import type { ParamValue } from '../../../input/scenario/expression/scope.ts';
import { formatParamValue, readParamAt } from '../../../input/scenario/params.ts';
import { dimensionExamples, parseQuantity } from '../../../input/scenario/quantity-format.ts';
import type { Quantity } from '../../../model/signal/quantity.ts';
import type { CompareData, CompareExpectData } from '../../../input/scenario/schema/schema-compare.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import { parseAxis } from '../../../input/scenario/sweep.ts';
import { VARIANT_PARAM } from '../../../input/scenario/variants.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import { getMeasureType } from './answers.ts';
import type { PlanContext, SignalPlanContext } from '../plan-context.ts';
import type { PlannedComparison, PlannedDifference, PlannedMeasure } from '../plan.ts';

/** The parameter whose values are compared. */
interface ComparedParameter {
  readonly name: string;
  readonly values: readonly ParamValue[];
  readonly baseline: ParamValue;
}

/** Plans the `compare:` section. Returns undefined if there is none, or after reporting a problem. */
export function planComparison(
  context: SignalPlanContext,
  measures: readonly PlannedMeasure[],
): PlannedComparison | undefined {
  const { compare, measure: declared = {} } = context.scenario.data;
  if (compare === undefined) return undefined;
  if (Object.keys(declared).length === 0) {
    context.problems.addAtKey(['compare'], 'there is nothing to compare', { expected: "an entry under 'measure'" });
    return undefined;
  }
  for (const [index, name] of (compare.measures ?? []).entries()) {
    const path = ['compare', 'measures', index];
    if (!requireDeclared(context, path, name)) continue;
    const planned = measures.find((measure) => getBaseName(measure.name) === name);
    if (planned !== undefined) getNumericType(context, path, planned);
  }
  const parameter = readBaseline(context, compare);
  if (parameter === undefined) return undefined;
  return {
    parameter: parameter.name,
    baseline: formatParamValue(parameter.baseline),
    measures: compare.measures ?? null,
    expect: (compare.expect ?? []).flatMap((entry, index) =>
      planDifferences(context, ['compare', 'expect', index], entry, { parameter, measures }),
    ),
  };
}

function readBaseline(context: PlanContext, { baseline }: CompareData): ComparedParameter | undefined {
  const { scenario, problems } = context;
  const path = ['compare', 'baseline'];
  const expected = 'a variant, or one value of a swept parameter, such as { loss: 0% }';
  const [assignment, ...others] = Object.entries(
    typeof baseline === 'string' ? { [VARIANT_PARAM]: baseline } : baseline,
  );
  if (assignment === undefined || others.length > 0) {
    problems.add(path, 'the baseline must name exactly one parameter', { expected });
    return undefined;
  }
  const [name, text] = assignment;
  const { variants, sweep: { seeds: _seeds, ...swept } = {} } = scenario.data;
  if (typeof baseline === 'string' && variants === undefined) {
    problems.add(path, `unknown variant '${text}': the scenario has no 'variants'`, { expected });
    return undefined;
  }
  const isVariant = name === VARIANT_PARAM && variants !== undefined;
  if (!isVariant && !Object.hasOwn(swept, name)) {
    const near = suggestName(name, Object.keys(swept));
    problems.addAtKey([...path, name], `'${name}' is not a parameter in 'sweep'`, { expected, near });
    return undefined;
  }
  const values = isVariant ? Object.keys(variants) : parseAxis(scenario, problems, name, getOwn(swept, name));
  const value = readValue(context, typeof baseline === 'string' ? path : [...path, name], { name, values }, text);
  if (value === undefined) return undefined;
  if (values.some((other) => !isSameValue(other, value))) return { name, values, baseline: value };
  problems.add(path, 'there is nothing to compare with the baseline', {
    expected: isVariant ? 'a second variant' : `a second value for '${name}' in 'sweep'`,
  });
  return undefined;
}

/** Returns the value of the parameter that `text` means, in the spelling of the sweep. */
function readValue(
  { scenario, problems }: PlanContext,
  path: YamlPath,
  { name, values }: Pick<ComparedParameter, 'name' | 'values'>,
  text: string,
): ParamValue | undefined {
  const { variants, params: declared = {} } = scenario.data;
  const isVariant = name === VARIANT_PARAM && variants !== undefined;
  const wanted = isVariant ? text : readParamAt(problems, path, { name, declared, text });
  if (wanted === undefined) return undefined;
  const found = values.find((value) => isSameValue(value, wanted));
  if (found !== undefined) return found;
  const texts = values.map(formatParamValue);
  problems.add(path, isVariant ? `unknown variant '${text}'` : `'sweep' does not give '${name}' the value ${text}`, {
    expected: `one of ${texts.join(', ')}`,
    near: isVariant ? suggestName(text, texts) : undefined,
  });
  return undefined;
}

/** A plain number may be a version, so 10.1 and 10.10 differ. */
function isSameValue(a: ParamValue, b: ParamValue): boolean {
  const hasUnits = typeof a === 'object' && typeof b === 'object' && a.dimension !== 'count';
  return hasUnits ? a.value === b.value : formatParamValue(a) === formatParamValue(b);
}

function planDifferences(
  context: SignalPlanContext,
  path: YamlPath,
  entry: CompareExpectData,
  { parameter, measures }: { readonly parameter: ComparedParameter; readonly measures: readonly PlannedMeasure[] },
): readonly PlannedDifference[] {
  const { problems, params } = context;
  const { measure, of, is, tolerance: toleranceText } = entry;
  const { baseline, values } = parameter;
  const named = of === undefined ? values : [readValue(context, [...path, 'of'], parameter, of) ?? []].flat();
  const compared = named.filter((value) => !isSameValue(value, baseline));
  if (named.length > 0 && compared.length === 0) {
    const others = values.filter((value) => !isSameValue(value, baseline)).map(formatParamValue);
    problems.add([...path, 'of'], 'the baseline cannot be compared with itself', {
      expected: `one of ${others.join(', ')}`,
    });
  }
  const tolerance =
    toleranceText === undefined ? null : problems.attempt([...path, 'tolerance'], () => parseQuantity(toleranceText));
  if (!requireDeclared(context, [...path, 'measure'], getBaseName(measure)) || tolerance === undefined) return [];
  // The other runs need not have the measure.
  const ownValue = params.get(parameter.name);
  if (ownValue !== undefined && [baseline, ...compared].some((value) => isSameValue(value, ownValue))) {
    checkExpectedMeasure(
      context,
      path,
      { measure, tolerance },
      measures,
      `${parameter.name}=${formatParamValue(ownValue)}`,
    );
  }
  // A measure at the edge of a repeated step has a further measure for each other repetition.
  const names = [measure, ...measures.map(({ name }) => name).filter((name) => name.startsWith(`${measure}[`))];
  return compared.flatMap((value) =>
    names.map((name) => ({ measure: name, of: formatParamValue(value), is, tolerance })),
  );
}

function checkExpectedMeasure(
  context: SignalPlanContext,
  path: YamlPath,
  { measure: name, tolerance }: { readonly measure: string; readonly tolerance: Quantity | null },
  measures: readonly PlannedMeasure[],
  assignment: string,
): void {
  const planned = measures.find((measure) => measure.name === name);
  if (planned === undefined) {
    const names = measures.map((measure) => measure.name);
    context.problems.add([...path, 'measure'], `a run with ${assignment} has no measure '${name}'`, {
      expected: names.length === 0 ? "a measure that 'only' does not exclude" : `one of ${names.join(', ')}`,
    });
    return;
  }
  const type = getNumericType(context, [...path, 'measure'], planned);
  if (type === undefined || tolerance === null || tolerance.dimension === type || tolerance.dimension === 'ratio')
    return;
  context.problems.add([...path, 'tolerance'], `the tolerance ${tolerance.text} does not have the unit of '${name}'`, {
    expected: `${dimensionExamples[type]}${type === 'ratio' ? '' : ', or a percentage of the baseline'}`,
  });
}

function getNumericType(
  context: SignalPlanContext,
  path: YamlPath,
  { name, form, text }: PlannedMeasure,
): Quantity['dimension'] | undefined {
  const { valueType } = getMeasureType(context, form, text);
  if (valueType !== 'boolean' && valueType !== 'state') return valueType;
  context.problems.add(path, `'${name}' is not a number, so it has no mean`, { expected: 'a numeric measure' });
  return undefined;
}

function requireDeclared({ scenario, problems }: PlanContext, path: YamlPath, name: string): boolean {
  const names = Object.keys(scenario.data.measure ?? {});
  if (names.includes(name)) return true;
  problems.add(path, `unknown measure '${name}'`, {
    expected: `one of ${names.join(', ')}`,
    near: suggestName(name, names),
  });
  return false;
}

/** Returns `outage` for `outage[cut]`. */
export function getBaseName(measure: string): string {
  return measure.replace(/\[.*$/su, '');
}

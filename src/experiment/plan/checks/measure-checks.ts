import { isTotal } from '../../../model/signal/signal-timing.ts';
import { joinFirst, unique } from '../../../base/collections/lists.ts';
import { markAnonymousMatches } from '../../../input/scenario/expression/anonymous.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import { ExpressionError } from '../../../input/scenario/expression/expression-error.ts';
import { evaluateOverRanges } from '../../../input/scenario/expression/literals.ts';
import { getOperands, getWrittenSignalPaths } from '../../../input/scenario/expression/operands.ts';
import { parseExpression } from '../../../input/scenario/expression/parse.ts';
import { findPercentileHint, getSubtractionHint, type KnownSignal } from '../../../input/scenario/expression/scope.ts';
import { checkExpressionAs } from '../../../input/scenario/expression/type-check.ts';
import { findSignal } from '../../../input/scenario/expression/wildcards.ts';
import { flow } from '../../../input/scenario/write-scenario.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import { getMeasureType } from './answers.ts';
import { isRunEnd } from '../time/earlier-moments.ts';
import { isIncluded, type SignalPlanContext } from '../plan-context.ts';
import type { PlannedCheck, PlannedMeasure } from '../plan.ts';
import { getBaseName } from './plan-comparison.ts';

const MAX_LISTED_MEASURES = 12;

/** One check on measures. `step` is set if the check exists once for each step or repetition. */
interface MeasureCondition {
  readonly step: string | null;
  readonly expression: Expression;
  readonly measures: Readonly<Record<string, PlannedMeasure>>;
}

/** Returns the signals that a check reads, directly or through its measures. */
export function getCheckedSignals(check: PlannedCheck): readonly string[] {
  const readers = 'measures' in check ? Object.values(check.measures) : [check];
  return unique(readers.flatMap(({ expression }) => getSignalPaths(expression)));
}

/** Returns the keys under `measure:` that a condition may read. */
export function listMeasureKeys(parsed: Expression): readonly string[] {
  return unique(getSignalPaths(parsed).map(getBaseName));
}

/**
 * Plans `that` without `at`. The plain name of a measure that exists for several steps gives one check for each of
 * them. Returns an empty list after reporting a problem.
 */
export function planMeasureConditions(
  context: SignalPlanContext,
  path: YamlPath,
  text: string,
  byKey: ReadonlyMap<string, readonly PlannedMeasure[]>,
): readonly MeasureCondition[] {
  const planned = context.problems.attempt(path, () => {
    const parsed = parseExpression(text);
    const keys = listMeasureKeys(parsed);
    // A measure that has a mistake has been reported already.
    if (keys.some((key) => !byKey.has(key) && isMeasureIncluded(context, key) === true)) return [];
    const named = new Map(keys.flatMap((key) => listByPath(key, byKey.get(key) ?? [])));
    const signals = new Map<string, KnownSignal>();
    for (const name of getSignalPaths(parsed)) {
      const measure = named.get(name);
      if (measure !== undefined)
        signals.set(name, { path: name, ...getMeasureType(context, measure.form, measure.text) });
    }
    const entry = { ...context.scenario.data.expect?.[Number(path[1])], at: 'run.end' };
    const hint = `to check it when the run ends, write ${flow(entry)}; to check it all the time, use 'always'`;
    rejectOtherNames(context, parsed, named, signals, signals.size === 0 ? hint : undefined);
    const checked = checkExpressionAs(parsed, { signals, params: context.params }, 'boolean');
    const expression = markAnonymousMatches(checked, true);
    // A parameter may switch a check off on purpose.
    if (!text.includes('$') && evaluateOverRanges(expression, signals) === true) {
      throw new ExpressionError(
        0,
        `this check cannot fail: ${text} is true for every value that its measures can have`,
      );
    }
    const names = getSignalPaths(expression);
    for (const name of names) rejectEarlyTotal(context, name, named.get(name)!);
    return listSteps(names, byKey).map(({ id, step }) => ({
      step,
      expression,
      measures: Object.fromEntries(names.map((name) => [name, named.get(`${name}["${id}"]`) ?? named.get(name)!])),
    }));
  });
  return planned ?? [];
}

/** Returns whether a condition reads a signal that is computed at the end of the run, and has no value before. */
export function readsTotal({ problems, signals }: SignalPlanContext, path: YamlPath, text: string): boolean {
  const paths = problems.attempt(path, () => getSignalPaths(parseExpression(text))) ?? [];
  return paths.some((each) => isTotal(findSignal(each, signals)?.timing));
}

/** A total has its final value at every moment, so a check must not take it for the value at an earlier time. */
function rejectEarlyTotal(
  { signals }: SignalPlanContext,
  name: string,
  { expression, window: { from, to }, form }: PlannedMeasure,
): void {
  const total = getSignalPaths(expression).find((path) => isTotal(signals.get(path)?.timing));
  const reachesEnd = isRunEnd(to) && to.offsetNs >= 0;
  if (total === undefined || (reachesEnd && (form === 'value' || (form === 'max' && from.of === 'run')))) return;
  throw new ExpressionError(0, `cannot check the measure '${name}': ${total} is computed only at the end of the run`, {
    hint: "measure it with 'value' and 'at: run.end'",
  });
}

export function groupMeasures(measures: readonly PlannedMeasure[]): ReadonlyMap<string, readonly PlannedMeasure[]> {
  return Map.groupBy(measures, ({ name }) => getBaseName(name));
}

/** Returns undefined if the scenario has no such measure. */
function isMeasureIncluded(context: SignalPlanContext, key: string): boolean | undefined {
  const { measure = {} } = context.scenario.data;
  return Object.hasOwn(measure, key) ? isIncluded(context, ['measure', key, 'only'], measure[key]?.only) : undefined;
}

function isPerStep(instances: readonly PlannedMeasure[]): boolean {
  return instances.some(({ name }) => name.includes('['));
}

/** Lists the names by which an expression can read a measure: `outage`, and `outage["cut"]` for each of its steps. */
function listByPath(key: string, instances: readonly PlannedMeasure[]): (readonly [string, PlannedMeasure])[] {
  const ofSteps = isPerStep(instances) ? instances : [];
  return [
    ...instances.slice(0, 1).map((measure) => [key, measure] as const),
    ...ofSteps.map((measure) => [`${key}["${measure.window.from.of}"]`, measure] as const),
  ];
}

/** Lists the steps for which the check exists. The check has a plain name where its first such measure has one. */
function listSteps(
  names: readonly string[],
  byKey: ReadonlyMap<string, readonly PlannedMeasure[]>,
): readonly { readonly id: string; readonly step: string | null }[] {
  const [first, ...others] = names.filter((name) => isPerStep(byKey.get(name) ?? []));
  if (first === undefined) return [{ id: '', step: null }];
  const getIds = (name: string): string[] => (byKey.get(name) ?? []).map(({ window }) => window.from.of).sort();
  const other = others.find((name) => getIds(name).join() !== getIds(first).join());
  if (other !== undefined) {
    throw new ExpressionError(0, `the measures '${first}' and '${other}' exist for different steps`, {
      hint: `select one step, as in ${other}["${getIds(other)[0] ?? ''}"]`,
    });
  }
  return (byKey.get(first) ?? []).map(({ name, window: { from } }) => ({
    id: from.of,
    step: name === first ? null : from.of,
  }));
}

/** Explains each name that is not a measure. A bare word may also be a state, if a measure can have states. */
function rejectOtherNames(
  context: SignalPlanContext,
  parsed: Expression,
  named: ReadonlyMap<string, PlannedMeasure>,
  used: ReadonlyMap<string, KnownSignal>,
  hint: string | undefined,
): void {
  const needsAt = { expected: "a point in time such as 'at: STEP.end', or a condition on measures" };
  const hasStates = [...used.values()].some(({ valueType }) => valueType === 'state');
  for (const operand of getOperands(parsed)) {
    const { offset } = operand;
    if (operand.type === 'aggregate' || findSignal(operand.path, context.signals) !== undefined) {
      const name = operand.type === 'aggregate' ? operand.text : operand.path;
      if (used.has(name)) continue;
      const inner =
        operand.type === 'aggregate' ? getWrittenSignalPaths(operand.of).find((path) => named.has(path)) : undefined;
      if (inner !== undefined) {
        throw new ExpressionError(offset, `cannot use the measure '${inner}' in an aggregate`, {
          hint: `compare ${inner} itself. If it exists for several steps, the check must hold for each of them`,
        });
      }
      throw new ExpressionError(offset, `'that' needs 'at', because ${name} is not a measure`, { ...needsAt, hint });
    }
    const { path } = operand;
    if (used.has(path) || (hasStates && !/[.[]/u.test(path) && isMeasureIncluded(context, path) === undefined))
      continue;
    const key = getBaseName(path);
    if (isMeasureIncluded(context, key) === false) {
      throw new ExpressionError(
        offset,
        `the measure '${key}' is not part of this run, because its 'only' excludes it`,
        {
          hint: `give the check the same condition: only: ${context.scenario.data.measure?.[key]?.only ?? ''}`,
        },
      );
    }
    const names = named.has(key) ? [...named.keys()] : Object.keys(context.scenario.data.measure ?? {});
    const minuend = names.find((name) => path.startsWith(`${name}-`));
    throw new ExpressionError(offset, `unknown measure '${path}'`, {
      near: suggestName(path, names),
      expected: names.length === 0 ? needsAt.expected : `one of ${joinFirst(names, MAX_LISTED_MEASURES)}`,
      hint:
        minuend === undefined ? findPercentileHint(path, context.signals) : getSubtractionHint(path, minuend.length),
    });
  }
  if (used.size === 0)
    throw new ExpressionError(0, "'that' needs 'at', because its condition reads no measure", needsAt);
}

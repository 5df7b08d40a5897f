import { checkExpression, checkExpressionAs } from '../../../input/scenario/expression/type-check.ts';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { getShortTypeName } from '../../../input/scenario/expression/dimensions.ts';
import { getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import { ExpressionError } from '../../../input/scenario/expression/expression-error.ts';
import { evaluateOverRanges } from '../../../input/scenario/expression/literals.ts';
import { parseExpression } from '../../../input/scenario/expression/parse.ts';
import type { ExpressionScope } from '../../../input/scenario/expression/scope.ts';
import {
  expectForms,
  listMeasureForms,
  type ExpectData,
  type MeasureData,
} from '../../../input/scenario/schema/schema-check.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import { planInWindows } from '../time/earlier-moments.ts';
import { withFormerNames, type CheckWithOrigin } from './former-names.ts';
import { groupMeasures, planMeasureConditions, readsTotal } from './measure-checks.ts';
import type {
  MeasureForm,
  PlannedBudget,
  PlannedCheck,
  PlannedCheckBase,
  PlannedCondition,
  PlannedMeasure,
} from '../plan.ts';
import { evaluateParamAt, isIncluded, parseDurationAt, type SignalPlanContext } from '../plan-context.ts';
import type { ExpandedWindow, WindowResolver } from '../time/window-resolver.ts';
import { PREFIX_STATISTICS } from '../../../plugins/probe/prefixes/prefix-statistics.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';

/** Plans `{convergence: flow, of: cut.start}`. Returns undefined after reporting a problem. */
function planConvergenceMeasure(
  context: SignalPlanContext,
  windows: WindowResolver,
  path: YamlPath,
  { convergence: id = '', of = '' }: MeasureData,
): Pick<PlannedMeasure, 'expression' | 'window'> | undefined {
  const { problems, signals } = context;
  const signalByOwner = new Map<string, string>();
  for (const { path: name, role } of signals.values()) {
    if (role === undefined) continue;
    const owner = name.slice(0, name.indexOf('.'));
    signalByOwner.set(owner, name);
    if (role === 'prefix-convergence')
      for (const each of PREFIX_STATISTICS) signalByOwner.set(`${owner}.${each}`, name);
  }
  const signal = signalByOwner.get(id);
  if (signal === undefined) {
    problems.add(
      [...path, 'convergence'],
      `cannot measure convergence with '${id}': it does not report a path or routes`,
      {
        expected:
          "the name of a probe with 'flows' or of kind 'path' or 'prefixes', or of an observer of kind 'routes'",
        near: suggestName(id, [...signalByOwner.keys()]),
      },
    );
  }
  const boundary = windows.parseStepBoundary([...path, 'of'], of);
  if (signal === undefined || boundary === undefined) return undefined;
  return {
    expression: checkExpression(parseExpression(signal), context).expression,
    window: { text: of, from: boundary, to: boundary },
  };
}

/** Plans the `measure:` section, with one measure per window. */
export function planMeasures(context: SignalPlanContext, windows: WindowResolver): readonly PlannedMeasure[] {
  return Object.entries(context.scenario.data.measure ?? {}).flatMap(([name, measure]): PlannedMeasure[] => {
    const path = ['measure', name];
    const form = listMeasureForms(measure).find((key) => measure[key] !== undefined);
    if (form === undefined || !isIncluded(context, [...path, 'only'], measure.only)) return [];
    const text = measure[form] ?? '';
    const position = context.scenario.document.positionOf(path, 'key');
    const commonFields = {
      ...(measure.better !== undefined && { better: measure.better }),
      position,
    };
    if (form === 'convergence') {
      const planned = planConvergenceMeasure(context, windows, path, measure);
      if (planned === undefined) return [];
      return windows.inEachRepetition(planned.window, planned.window.text).map(({ window, step }) => ({
        name: withStepSuffix(name, step),
        form,
        text,
        ...planned,
        window,
        ...commonFields,
      }));
    }
    const source = {
      path: [...path, form],
      text,
      wanted: null,
      periodKey: ['min', 'max', 'value'].includes(form) ? undefined : form,
      check: (parsed: Expression, scope: ExpressionScope) => checkMeasureExpression(parsed, scope, form, text),
    };
    const found = planInWindows(context, windows, source, resolveMeasureWindows(path, measure, windows));
    return found.map(({ window, step, expression }) => ({
      name: withStepSuffix(name, step),
      form,
      text,
      expression,
      window,
      ...commonFields,
    }));
  });
}

function resolveMeasureWindows(
  path: YamlPath,
  measure: MeasureData,
  windows: WindowResolver,
): readonly ExpandedWindow[] {
  if (measure.of !== undefined) return windows.parseUntilNextFault([...path, 'of'], measure.of);
  if (measure.at === undefined) return windows.parseContinuous([...path, 'during'], measure.during ?? 'run');
  return windows.parseMoments([...path, 'at'], measure.at);
}

/** `time`, `percent` and `longest` need a condition, `count` and `value` accept any type, and the rest need a number. */
function checkMeasureExpression(
  parsed: Expression,
  scope: ExpressionScope,
  form: MeasureForm,
  text: string,
): Expression {
  if (form === 'time' || form === 'percent' || form === 'longest') return checkExpressionAs(parsed, scope, 'boolean');
  const { expression, type } = checkExpression(parsed, scope);
  if (form === 'count' || form === 'value' || (type !== 'boolean' && type !== 'state')) return expression;
  throw new ExpressionError(0, `'${form}' needs a numeric value, but ${text} is ${getShortTypeName(type)}`);
}

/** Plans the `expect:` section, with one check per window. */
export function planChecks(
  context: SignalPlanContext,
  windows: WindowResolver,
  measures: readonly PlannedMeasure[],
): readonly PlannedCheck[] {
  const measuresByKey = groupMeasures(measures);
  const checks = (context.scenario.data.expect ?? []).flatMap((expect, index) => {
    const path = ['expect', index];
    const form = expectForms.find((key) => expect[key] !== undefined);
    if (form === undefined || !isIncluded(context, [...path, 'only'], expect.only)) return [];
    return planCheck(context, windows, path, form, expect, measuresByKey).map((planned) => ({
      ...planned,
      entry: index,
    }));
  });
  const names = new Set<string>();
  const uniquelyNamed = checks.map(({ check, ...origin }): CheckWithOrigin => {
    let { name } = check;
    for (let n = 2; names.has(name); n++) name = `${check.name} (${n})`;
    names.add(name);
    return { ...origin, check: { ...check, name } };
  });
  return withFormerNames(context, uniquelyNamed);
}

/** The default `hold` of a `back` check. */
const BACK_HOLD_NS = 1_000_000_000;

type ExpectForm = (typeof expectForms)[number];

function planCheck(
  context: SignalPlanContext,
  windows: WindowResolver,
  path: YamlPath,
  form: ExpectForm,
  expect: ExpectData,
  measuresByKey: ReadonlyMap<string, readonly PlannedMeasure[]>,
): readonly Omit<CheckWithOrigin, 'entry'>[] {
  const text = expect[form] ?? '';
  const position = context.scenario.document.positionOf(path);
  const known = expect.known ?? null;
  const getName = (step: string | null): string => withStepSuffix(expect.name ?? `${form} ${text}`, step);
  const planEach = (
    found: readonly ExpandedWindow[],
    reachNs = 0,
    periodKey?: string,
  ): readonly (ExpandedWindow & { base: PlannedCheckBase })[] => {
    const wanted = form !== 'never';
    const planned = planInWindows(context, windows, { path: [...path, form], text, wanted, reachNs, periodKey }, found);
    const vacuity = planned[0] && explainVacuity({ text, ...planned[0] }, wanted, context);
    return planned.map(({ window, step, expression }) => {
      const name = getName(step);
      return {
        window,
        step,
        base: { name, text, expression, known, ...(vacuity !== undefined && { vacuity }), position },
      };
    });
  };
  const parseDuring = (): readonly ExpandedWindow[] => windows.parseDuring([...path, 'during'], expect.during ?? 'run');
  switch (form) {
    case 'always':
    case 'never': {
      const budget = planBudget(context, [...path, 'budget'], expect);
      const planned = planEach(
        parseDuring(),
        0,
        Object.values(budget).some((limit) => limit > 0) ? 'budget' : undefined,
      );
      return planned.map(({ window: during, step, base }) => ({
        step,
        check:
          form === 'never' && Object.keys(budget).length === 0
            ? { ...base, form, during }
            : { ...base, ...(form === 'never' && negate(base)), form: 'always', during, budget },
      }));
    }
    case 'back':
    case 'eventually': {
      const withinNs = parseDurationAt(context, [...path, 'within'], expect.within, {
        positive: true,
      });
      const holdNs = parseDurationAt(context, [...path, 'hold'], expect.hold, {
        fallbackNs: form === 'back' ? BACK_HOLD_NS : 0,
      });
      const [ofPath, ofText] = [[...path, 'of'], expect.of ?? ''];
      const edge = windows.parseTimePoint(ofPath, ofText)?.edge;
      if (edge === undefined || withinNs === undefined || holdNs === undefined) {
        planEach([]);
        return [];
      }
      // Every repetition must fail over. `eventually` may wait for an event that only the whole series causes.
      const reachNs = form === 'back' && edge === 'start' ? 0 : withinNs;
      const periodKey = form === 'back' ? form : holdNs > 0 ? 'hold' : undefined;
      return planEach(windows.parseMoments(ofPath, ofText, reachNs), withinNs, periodKey).map(
        ({ window, step, base }) => ({
          step,
          check: { ...base, form, of: window.from, withinNs, holdNs },
        }),
      );
    }
    case 'that':
      if (expect.at === undefined && !readsTotal(context, [...path, form], text)) {
        return planMeasureConditions(context, [...path, form], text, measuresByKey).map(({ step, ...condition }) => ({
          step,
          check: { name: getName(step), text, known, position, form, ...condition },
        }));
      }
      return planEach(windows.parseMoments([...path, 'at'], expect.at ?? 'run.end')).map(({ window, step, base }) => ({
        step,
        check: { ...base, form, at: window.from },
      }));
    default:
      return form satisfies never;
  }
}

/** `never: X` with a budget is planned as `always: not X`, so that everything after the plan treats both alike. */
function negate({ text, expression }: PlannedCondition): PlannedCondition {
  if (expression.type === 'not' && text.startsWith('not ')) return { text: text.slice(4), expression: expression.of };
  return {
    text: expression.type === 'signal' ? `not ${text}` : `not (${text})`,
    expression: { type: 'not', of: expression, offset: expression.offset, length: expression.length },
  };
}

/** Explains why a check cannot fail. A parameter may switch a check off on purpose, so such a check is accepted. */
function explainVacuity(
  { text, expression }: Pick<PlannedCheckBase, 'text' | 'expression'>,
  expected: boolean,
  { signals }: SignalPlanContext,
): string | undefined {
  if (text.includes('$') || getSignalPaths(expression).length === 0) return undefined;
  if (evaluateOverRanges(expression, signals) !== expected) return undefined;
  return `this check cannot fail, because ${text} is ${String(expected)} for every value that its signals can have`;
}

function planBudget(context: SignalPlanContext, path: YamlPath, { budget }: ExpectData): PlannedBudget {
  if (budget === undefined) return {};
  const longestNs = parseDurationAt(context, [...path, 'longest'], budget.longest);
  const totalNs = parseDurationAt(context, [...path, 'total'], budget.total);
  const { episodes } = budget;
  const count = episodes === undefined ? undefined : evaluateParamAt(context, [...path, 'episodes'], episodes);
  const isCount = typeof count === 'object' && count.dimension === 'count' && Number.isInteger(count.value);
  if (count !== undefined && !isCount) {
    context.problems.add([...path, 'episodes'], `'${episodes ?? ''}' is not a valid number of episodes`, {
      expected: 'a whole number such as 5',
    });
  }
  return omitUndefined({ longestNs, totalNs, episodes: isCount ? count.value : undefined });
}

function withStepSuffix(name: string, step: string | null): string {
  return step === null ? name : `${name}[${step}]`;
}

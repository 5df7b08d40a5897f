import { checkExpression, checkExpressionAs } from '../scenario/expression/check.ts';
import { parseExpression } from '../scenario/expression/parse.ts';
import { defaultRange, type KnownSignal } from '../scenario/expression/scope.ts';
import { nearName } from '../scenario/near-name.ts';
import type { YamlPath } from '../scenario/yaml.ts';
import type { PlannedAnswer, PlannedMeasure } from './plan.ts';
import type { WatchedContext } from './plan-context.ts';

/** `{dual-master["deaf"]}` in a sentence */
const FIGURE = /\{([^{}]*)\}/gu;

/** `answer:`, sentences with figures of the measures in them, checked like any expression. */
export function answersOf(
  context: WatchedContext,
  measures: readonly PlannedMeasure[],
): readonly PlannedAnswer[] {
  const { answer = [] } = context.scenario.data;
  const scope = { params: context.params, signals: measuredBy(context, measures) };
  return answer.flatMap(({ when, say }, index): readonly PlannedAnswer[] => {
    const path = ['answer', index];
    const isMap = context.scenario.document.has([...path, 'say']);
    const parts = partsOf(context, isMap ? [...path, 'say'] : path, say, [...scope.signals.keys()]);
    if (when === undefined) return [{ when: null, parts }];
    const condition = context.problems.attempt([...path, 'when'], () =>
      checkExpressionAs(parseExpression(when), scope, 'boolean'),
    );
    return condition === undefined ? [] : [{ when: condition, parts }];
  });
}

function partsOf(
  { problems }: WatchedContext,
  path: YamlPath,
  say: string,
  names: readonly string[],
): PlannedAnswer['parts'] {
  return say.split(FIGURE).flatMap((text, index): PlannedAnswer['parts'] => {
    if (index % 2 === 0) return text === '' ? [] : [text];
    const measure = measurePath(text.trim());
    if (names.includes(measure)) return [{ measure }];
    const near = nearName(measure, names);
    problems.add(path, `unknown measure '${text}'`, {
      ...(near !== undefined && { near }),
      expected:
        names.length === 0 ? "a measure defined under 'measure'" : `one of ${names.join(', ')}`,
    });
    return [];
  });
}

/** How expressions name a measure: that of `each step` is 'outage["cut"]' there, and 'outage[cut]' in tables. */
export function measurePath(name: string): string {
  return name.replace(/\["?([^\]"]*)"?\]$/u, '["$1"]');
}

/** Measures as signals: each has one value, when the run is over. */
function measuredBy(
  context: WatchedContext,
  measures: readonly PlannedMeasure[],
): ReadonlyMap<string, KnownSignal> {
  return new Map(
    measures.map(({ name, form, text }) => {
      const path = measurePath(name);
      return [path, { path, ...valuesOf(context, form, text) }];
    }),
  );
}

/** The type of a measure and the values that it can have. */
function valuesOf(
  context: WatchedContext,
  form: PlannedMeasure['form'],
  text: string,
): Omit<KnownSignal, 'path'> {
  if (form === 'time' || form === 'longest' || form === 'convergence') {
    return { valueType: 'duration', ...defaultRange('duration') };
  }
  if (form === 'count') return { valueType: 'count', ...defaultRange('count') };
  const { expression, type } = checkExpression(parseExpression(text), context);
  const signal = expression.type === 'signal' ? context.signals.get(expression.path) : undefined;
  const { states, format, range } = signal ?? {};
  // A percentile may lie between two values of the signal.
  const isSample = form === 'value' || form === 'min' || form === 'max';
  return {
    valueType: type,
    ...(states && { states }),
    ...(format && { format }),
    ...(range && { range: isSample ? range : { ...range, isInteger: false } }),
  };
}

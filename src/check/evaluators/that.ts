import { maxOf } from '../../collections/lists.ts';
import type { PlannedCheck } from '../../plan/plan.ts';
import type { Expression } from '../../scenario/expression/ast.ts';
import { describeAggregates } from '../../scenario/expression/describe-aggregates.ts';
import { getSignalPaths } from '../../scenario/expression/evaluate.ts';
import { getWrittenSignalPaths, mapArguments } from '../../scenario/expression/operands.ts';
import { toSignalValue } from '../../scenario/expression/partial-value.ts';
import { formatSignalValue } from '../../scenario/format-signal-value.ts';
import { findFinalPoll, getSignalTiming, getStalenessNs } from '../bounds/signal-log.ts';
import { readSnapshot } from '../bounds/snapshot.ts';
import { readMoment } from '../bounds/truth.ts';
import { explainMissingValue, inconclusiveFinding, type CheckContext, type CheckFinding } from '../check-context.ts';
import { describeRunEnd, type RunTimes } from '../log/run-times.ts';
import { resolveBoundary } from '../windows.ts';
import { formatNs } from '../format.ts';

type ThatCheck = Extract<PlannedCheck, { at: unknown }>;

/** Evaluates `that: EXPR` at one point in time. */
export function evaluateThat({ expression, at }: ThatCheck, context: CheckContext): CheckFinding {
  const boundary = resolveBoundary(at, context.times);
  if (!boundary.found) return inconclusiveFinding(boundary.reason);
  const { histories, times } = context;
  const { atNs } = boundary;
  if (atNs > times.endNs) return inconclusiveFinding('the run ended before this time');
  const window = { fromNs: atNs, toNs: atNs };
  const { seen, possible } = readMoment(expression, atNs, context);
  if (seen === null) return inconclusiveFinding(explainMissingValue(expression, context, atNs), window);
  const isAtEnd = (at.of === 'run' || at.of === 'recovery') && at.edge === 'end';
  // The lab has not had its time to recover.
  if (seen !== true && isAtEnd && times.reason !== 'completed') {
    return inconclusiveFinding(`${describeRunEnd(times)} before this time`, window);
  }
  const doubt =
    possible.length > 1 || possible[0] === null
      ? explainUnsteadyValue(expression, possible.includes(null), context)
      : seen === true
        ? explainStaleEnd(expression, atNs, context)
        : undefined;
  const { lookUp, ...snapshot } = readSnapshot(expression, atNs, context);
  const shown = withNamedAggregates(snapshot.expression);
  const values = getWrittenSignalPaths(shown)
    .filter((path) => !snapshot.terms.has(path))
    .map(
      (path) => `${path} = ${formatSignalValue(toSignalValue(lookUp(path)), histories.get(path)?.declared?.valueType)}`,
    );
  const aggregates = describeAggregates(shown, lookUp);
  const outcome = doubt !== undefined ? 'inconclusive' : seen === true ? 'pass' : 'fail';
  return {
    outcome,
    observed: [...values, ...aggregates].join(', '),
    margin: null,
    notes: doubt === undefined ? [] : [doubt],
    window,
    violations: outcome === 'fail' ? [window] : [],
    unknownNs: 0,
    budget: [],
  };
}

/** A derived signal that is a single call is shown once, under its own name. */
function withNamedAggregates(expression: Expression): Expression {
  if (expression.type !== 'signal') return mapArguments(expression, withNamedAggregates);
  return expression.definition?.type === 'aggregate' ? { ...expression.definition, text: expression.path } : expression;
}

function explainUnsteadyValue(expression: Expression, isMissing: boolean, context: CheckContext): string {
  const resolution = formatNs(getStalenessNs(expression, context));
  return isMissing
    ? `the last sample before this time can be up to ${resolution} old, and the next one had no value`
    : `the condition changed too close to this time, within the signal's resolution (${resolution})`;
}

/** Explains that the run ended before the signals could show the last start or end of a fault before `atNs`. */
function explainStaleEnd(expression: Expression, atNs: number, context: CheckContext): string | undefined {
  const afterNs = context.times.endNs - findLastFaultChangeNs(context.times, atNs);
  const neededNs = maxOf(
    getSignalPaths(expression).map((path) => {
      const { resolutionNs, lagNs } = getSignalTiming(path, context);
      return Math.max(lagNs, findFinalPoll(path, context) === undefined ? resolutionNs : 0);
    }),
  );
  if (afterNs >= neededNs) return undefined;
  return `evaluated only ${formatNs(afterNs)} after the last fault, but its signals lag by up to ${formatNs(neededNs)}: make 'recovery' longer`;
}

function findLastFaultChangeNs({ steps }: RunTimes, atNs: number): number {
  // A fault with `keep` outlasts its step, and is cleared only after the observation.
  const changes = [...steps.values()].flatMap(({ active, endNs }) =>
    active.flatMap(({ fromNs, toNs }) => (toNs > (endNs ?? Infinity) ? [fromNs] : [fromNs, toNs])),
  );
  return maxOf(changes.filter((ns) => ns <= atNs));
}

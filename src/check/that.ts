import type { PlannedCheck } from '../plan/plan.ts';
import { describeAggregates } from '../scenario/expression/describe-aggregates.ts';
import { getWrittenSignalPaths } from '../scenario/expression/operands.ts';
import { formatSignalValue } from '../scenario/format-signal-value.ts';
import {
  explainMissingValue,
  inconclusiveFinding,
  getObservedIntervals,
  getStalenessNs,
  type CheckContext,
  type CheckFinding,
} from './check-context.ts';
import { getSignalValueAt } from './signal-history.ts';
import { evaluateExpressionAt, getResolutionNs } from './value-intervals.ts';
import { resolveBoundary } from './windows.ts';
import { formatNs } from './format.ts';

type ThatCheck = Extract<PlannedCheck, { form: 'that' }>;

/**
 * Evaluates `that: EXPR` at one point in time. If the value changes within the signal's resolution of that time, the
 * check is inconclusive.
 */
export function evaluateThat(check: ThatCheck, context: CheckContext): CheckFinding {
  const boundary = resolveBoundary(check.at, context.times);
  if (!boundary.found) return inconclusiveFinding(boundary.reason);
  const { histories, times } = context;
  const atNs = boundary.atNs;
  if (atNs > times.endNs) return inconclusiveFinding('the run ended before this time');
  const value = evaluateExpressionAt(check.expression, histories, atNs);
  const paths = getWrittenSignalPaths(check.expression);
  const window = { fromNs: atNs, toNs: atNs };
  if (value === null) {
    return inconclusiveFinding(explainMissingValue(check.expression, context, atNs), window);
  }
  const resolutionNs = getResolutionNs(check.expression, histories);
  const stalenessNs = getStalenessNs(check.expression, context);
  const nearbySpan = { fromNs: atNs - resolutionNs, toNs: atNs + stalenessNs };
  const nearbyIntervals = getObservedIntervals(check.expression, context, nearbySpan);
  const isSteady = nearbyIntervals.every((interval) => interval.value === value || interval.value === null);
  const values = paths.map((path) => {
    const history = histories.get(path);
    return `${path} = ${formatSignalValue(getSignalValueAt(history, atNs), history?.declared?.valueType)}`;
  });
  const aggregates = describeAggregates(check.expression, (path) => getSignalValueAt(histories.get(path), atNs));
  return {
    outcome: isSteady ? (value === true ? 'pass' : 'fail') : 'inconclusive',
    observed: [...values, ...aggregates].join(', '),
    margin: null,
    notes: isSteady
      ? []
      : [`the condition changed too close to this time, within the signal's resolution (${formatNs(stalenessNs)})`],
    window,
    violations: isSteady && value !== true ? [window] : [],
    unknownNs: 0,
    budget: [],
  };
}

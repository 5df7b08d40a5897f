import { maxOf, minOf } from '../../collections/lists.ts';
import type { TimeSpan } from '../../collections/time-span.ts';
import type { MeasureCheck, PlannedMeasure } from '../../plan/plan.ts';
import { isAnonymous } from '../../scenario/expression/anonymous.ts';
import type { BinaryExpression, Expression, SignalValue } from '../../scenario/expression/ast.ts';
import { evaluate, getSignalPaths, type SignalLookup } from '../../scenario/expression/evaluate.ts';
import { findEarlierValues } from '../../scenario/expression/operands.ts';
import type { PartialValue } from '../../scenario/expression/partial-value.ts';
import { printExpression } from '../../scenario/expression/print.ts';
import { readValueAt } from '../bounds/earlier-values.ts';
import { getSlowestNs } from '../bounds/signal-log.ts';
import { readMoment, readSegments, readTruth } from '../bounds/truth.ts';
import { mayOutlastRun } from '../bounds/unfinished.ts';
import type { CheckContext, CheckFinding } from '../check-context.ts';
import { MIN_SUSTAINED_CONVERGENCE_NS } from '../convergence/convergence-events.ts';
import { explainAnonymous } from '../explain/earlier-notes.ts';
import { LONGER_RUN_ADVICE } from '../explain/explain-doubt.ts';
import { formatMeasure, formatNs } from '../format.ts';
import { explainLatencyFlaw, QUANTILES } from '../measures/latency-measures.ts';
import { getUnitFactor, toExpressionValue } from '../measures/measure-bounds.ts';
import { evaluateMeasure, findConvergence, withInlinedSignals } from '../measures/measures.ts';
import { getInconclusiveRequestNotes } from '../explain/request-failures.ts';
import type { MeasureResult } from '../result.ts';
import { describeRunEnd } from '../log/run-times.ts';
import { mergeSpans, overlapsAny } from '../time-spans.ts';
import { resolveWindow } from '../windows.ts';

/** One measure of a check. */
interface Operand {
  /** Its name in the check's condition. */
  readonly path: string;
  readonly planned: PlannedMeasure;
  readonly result: MeasureResult;
  /** Set if the measure can fail a check, but cannot pass it. It gives the reason. */
  readonly flaw: string | undefined;
}

/** Evaluates the condition with another value for one measure. */
type Variation = (operand: Operand, value: PartialValue) => SignalValue;

/** Evaluates `that: EXPR` over measures. The condition must have the same result for all values within their bounds. */
export function evaluateMeasureCheck({ expression, measures }: MeasureCheck, context: CheckContext): CheckFinding {
  const operands = Object.entries(measures).map(([path, planned]) => readOperand(path, planned, context));
  const comparisons = listComparisons(expression);
  const values = new Map(operands.map(({ path, result }) => [path, toExpressionValue(result)]));
  const vary: Variation = (operand, value) =>
    evaluate(expression, (path) => (path === operand.path ? value : (values.get(path) ?? null)));
  const lookUp: SignalLookup = (path) => values.get(path) ?? null;
  const holds = evaluate(expression, lookUp);
  const flaws = operands.flatMap(({ result, flaw }) => (flaw === undefined ? [] : `${result.name}: ${flaw}`));
  const remarks = holds === true ? reviewLimits(expression, true, operands, lookUp, context) : [];
  const doubts = [...flaws, ...remarks.filter(({ isDoubt }) => isDoubt).map(({ text }) => text)];
  const matched = comparisons.filter(({ anonymousMatch }) => anonymousMatch !== undefined).flatMap(getSignalPaths);
  const anonymous = operands
    .filter(({ path, result }) => holds !== true && matched.includes(path) && isAnonymous(result.value))
    .map(({ result }) => explainAnonymous(result.name, result.value));
  if (holds === null && doubts.length === 0)
    doubts.push(anonymous[0] ?? explainZeroDivisor(expression, lookUp) ?? explainUndecided(operands));
  const outcome = holds === false ? 'fail' : doubts.length === 0 ? 'pass' : 'inconclusive';
  const decisive = operands.filter((operand) => vary(operand, null) !== false);
  const blamed = outcome !== 'fail' ? [] : decisive.length > 0 ? decisive : operands;
  const windows = operands.flatMap(({ result }) => result.window ?? []);
  const notes = operands.flatMap(({ result }) => result.notes.map((note) => `${result.name}: ${note}`));
  return {
    outcome,
    observed: operands.map((operand) => describeValue(operand, comparisons)).join('; '),
    margin: null,
    notes: [...doubts, ...remarks.map(({ text }) => text), ...anonymous, ...notes],
    window:
      windows.length === 0
        ? null
        : { fromNs: minOf(windows.map(({ fromNs }) => fromNs)), toNs: maxOf(windows.map(({ toNs }) => toNs)) },
    violations: listViolations(blamed, vary, context),
    unknownNs: 0,
    budget: [],
  };
}

function readOperand(path: string, planned: PlannedMeasure, context: CheckContext): Operand {
  // The clock only adds a note, which the report shows with the measure.
  const result = evaluateMeasure(planned, context, 'real');
  const { form, window, value, status, notes, bounds: [low = null, high = null] = [] } = result;
  const { times } = context;
  const withFlaw = (flaw: string | undefined, changes: Partial<MeasureResult> = {}): Operand => ({
    path,
    planned,
    result: { ...result, ...changes },
    flaw,
  });
  const skipped = [planned.window.from.of, planned.window.to.of].find((id) => times.skipped.has(id));
  if (skipped !== undefined) {
    return withFlaw(`step '${skipped}' was not injected: ${times.skipped.get(skipped) ?? ''}`, { value: null });
  }
  const convergence = form === 'convergence' && window !== null ? findConvergence(planned, context) : undefined;
  if (convergence?.outcome === 'unsettled' || convergence?.outcome === 'too-early') {
    // The network became stable no earlier than its first reaction. If it did not settle, that was just before the end.
    const { outcome, span, firstNs, resolutionNs } = convergence;
    const stableNs = Math.max(MIN_SUSTAINED_CONVERGENCE_NS, 5 * getSlowestNs(planned.expression, context));
    const unsettledNs = outcome === 'unsettled' ? span.toNs - span.fromNs - stableNs : 0;
    const least = Math.max(0, unsettledNs, (firstNs ?? 0) - resolutionNs) / 1e9;
    return withFlaw(notes[0], { value: least, unit: 's', bounds: [least, null] });
  }
  if (value === null || window === null) return withFlaw(notes[0] ?? 'it has no value');
  const resolved = resolveWindow(planned.window, times);
  const endsEarly = times.reason !== 'completed' && window.toNs >= times.endNs;
  if (endsEarly || (form !== 'convergence' && resolved.found && resolved.toNs > times.endNs)) {
    const onlyRises = ['time', 'longest', 'count', 'max'].includes(form);
    const rest = onlyRises
      ? { bounds: [low, null] as const }
      : form === 'min'
        ? { bounds: [null, high] as const }
        : { value: null };
    return withFlaw(`${describeRunEnd(times)} before the end of the window`, rest);
  }
  if (form === 'value' && changesWithStep(planned, window.toNs, context)) {
    const { text } = planned.window;
    const advice = `To read the value before the step, write '${planned.text} at ${text}' in the check. Otherwise, use a later moment`;
    return withFlaw(`${planned.text} changed when the step started. ${advice}`, { value: null });
  }
  const isOpen = status === 'partial' && (low === null || high === null);
  const [failedRequest] = getInconclusiveRequestNotes(planned.expression, window, context);
  if (isOpen) return withFlaw(failedRequest ?? notes[0] ?? 'part of the window was not observed');
  return withFlaw(failedRequest ?? explainLatencyFlaw(withInlinedSignals(planned), window, context));
}

/** `value` with `at: STEP.start` includes the step's immediate effect, although it reads like the value before the step. */
function changesWithStep({ expression, window }: PlannedMeasure, atNs: number, context: CheckContext): boolean {
  if (window.to.edge !== 'start' || findEarlierValues(expression).length > 0) return false;
  const before = readValueAt(expression, { ...window.to, text: '' }, context).seen;
  return before !== null && !readMoment(expression, atNs, context).possible.includes(before);
}

interface Remark {
  readonly text: string;
  readonly isDoubt: boolean;
}

/**
 * Reviews each comparison by itself. Where one of two is enough, one without a doubt decides.
 * @param truth the value of the expression
 */
function reviewLimits(
  expression: Expression,
  truth: boolean,
  operands: readonly Operand[],
  lookUp: SignalLookup,
  context: CheckContext,
): readonly Remark[] {
  if (expression.type === 'not') return reviewLimits(expression.of, !truth, operands, lookUp, context);
  if (expression.type === 'binary' && (expression.operator === 'and' || expression.operator === 'or')) {
    const sides = [expression.left, expression.right]
      .filter((side) => evaluate(side, lookUp) === truth)
      .map((side) => reviewLimits(side, truth, operands, lookUp, context));
    const isOneEnough = (expression.operator === 'or') === truth;
    return (isOneEnough && sides.find((side) => !side.some(({ isDoubt }) => isDoubt))) || sides.flat();
  }
  const vary: Variation = (operand, value) =>
    evaluate(expression, (path) => (path === operand.path ? value : lookUp(path))) === truth;
  return operands.flatMap((operand) => reviewLimit(operand, vary, context) ?? []);
}

/**
 * A time cannot be longer than its window. If the limit allows that much, a pass needs an episode that ended by itself,
 * as with a `budget`. With a lower limit, the episode must end before the run does, and one that ended with a fault gets
 * only a remark.
 */
function reviewLimit(operand: Operand, vary: Variation, context: CheckContext): Remark | undefined {
  const { form, name, window, text } = operand.result;
  if ((form !== 'time' && form !== 'longest') || window === null || vary(operand, Infinity) === true) return undefined;
  const { expression } = operand.planned;
  const truth = readTruth(expression, true, window, context);
  const { may, seen } = truth;
  const mayLastTo = (toNs: number): boolean => overlapsAny(may, { fromNs: toNs - 1, toNs });
  const periods = [...context.times.steps.values()].flatMap(({ id, active }) =>
    active.map((span) => ({ id, ...span })),
  );
  if (![window, ...periods].some(({ toNs }) => mayLastTo(toNs))) return undefined;
  const lengthNs = window.toNs - window.fromNs;
  if (vary(operand, lengthNs - getSlowestNs(expression, context)) === true) {
    const end = mayLastTo(window.toNs) ? 'its window' : 'a fault';
    const reason = `${text} lasted until ${end} ended, and the window (${formatNs(lengthNs)}) is too short to exceed the limit`;
    return { text: `${name}: ${reason}. Make the window longer than the limit`, isDoubt: true };
  }
  if (mayOutlastRun(truth, context.times)) {
    const reason = `${text} was still true when the run ended, so it can exceed the limit`;
    return { text: `${name}: ${reason}. ${LONGER_RUN_ADVICE}`, isDoubt: true };
  }
  // An episode that ends while its first fault is still active has failed over, even if it outlasted a second fault.
  const hasFailedOver = (episode: TimeSpan): boolean =>
    periods.some(
      ({ fromNs, toNs }) =>
        fromNs <= episode.fromNs + getSlowestNs(expression, context) && episode.toNs < Math.min(toNs, window.toNs),
    );
  const unproven = may.filter((episode) => !hasFailedOver(episode));
  const healed = periods.find(({ toNs }) => overlapsAny(unproven, { fromNs: toNs - 1, toNs }));
  if (healed === undefined || seen.length === 0) return undefined;
  const remark = `${text} lasted until the fault of step '${healed.id}' ended, so this check does not show a failover`;
  return { text: `${name}: ${remark}`, isDoubt: false };
}

function explainZeroDivisor(expression: Expression, lookUp: SignalLookup): string | undefined {
  if (expression.type === 'not' || expression.type === 'negative') return explainZeroDivisor(expression.of, lookUp);
  if (expression.type !== 'binary') return undefined;
  const { operator, left, right } = expression;
  const inner = explainZeroDivisor(left, lookUp) ?? explainZeroDivisor(right, lookUp);
  if (inner !== undefined || operator !== '/') return inner;
  const zero = { ...right, type: 'quantity', dimension: 'count', value: 0 } as const;
  const isZero = evaluate({ ...expression, operator: '==', left: zero }, lookUp);
  if (isZero === false) return undefined;
  return `the condition divides by ${printExpression(right)}, which ${isZero === true ? 'is' : 'may be'} zero. Compare with a product instead, as in a < 2 * b`;
}

function explainUndecided(operands: readonly Operand[]): string {
  const vague = operands.filter(({ result }) => typeof toExpressionValue(result) === 'object');
  const cause = vague.some(({ result }) => result.status === 'partial') ? 'missing data' : 'too close to the limit';
  return `${cause}: ${vague.map(({ result }) => `${result.name} can be ${formatBounds(result)}`).join(', and ')}`;
}

/** A baseline, which ends before the first step, is not to blame if another measure is. */
function listViolations(blamed: readonly Operand[], vary: Variation, context: CheckContext): readonly TimeSpan[] {
  const firstStepNs = minOf([...context.times.steps.values()].map(({ startNs }) => startNs));
  const later = blamed.filter(({ result }) => (result.window?.toNs ?? 0) > firstStepNs);
  const spans = (later.length > 0 ? later : blamed).flatMap((operand) => {
    const { window } = operand.result;
    const causes = window === null ? [] : listCauses(operand, window, vary, context);
    return causes.length > 0 ? causes : (window ?? []);
  });
  const merged = mergeSpans(spans.sort((a, b) => a.fromNs - b.fromNs));
  return merged.length > 0 ? merged : spans.slice(-1);
}

/** Returns the periods that made a measure too high or too low. Returns none if only its whole window explains it. */
function listCauses(operand: Operand, window: TimeSpan, vary: Variation, context: CheckContext): readonly TimeSpan[] {
  const { form, expression } = operand.planned;
  if (form in QUANTILES) {
    const segments = readSegments(expression, window, context);
    return mergeSpans(segments.filter(({ seen }) => seen !== null && vary(operand, seen) === false));
  }
  if (form === 'value' || form === 'convergence') return [];
  const isTooHigh = vary(operand, 0) !== false;
  return isTooHigh || form !== 'count' ? readTruth(expression, isTooHigh, window, context).seen : [];
}

function listComparisons(expression: Expression): readonly BinaryExpression[] {
  if (expression.type === 'not') return listComparisons(expression.of);
  if (expression.type !== 'binary') return [];
  const isLogic = expression.operator === 'and' || expression.operator === 'or';
  return isLogic ? [expression.left, expression.right].flatMap(listComparisons) : [expression];
}

function readsMeasure(expression: Expression): boolean {
  return getSignalPaths(expression).length > 0;
}

/** Returns for example 'outage was 3 s (2.5 s to 3.5 s; limit 2 s)'. */
function describeValue({ path, result }: Operand, comparisons: readonly BinaryExpression[]): string {
  const { name, value, bounds: [low, high] = [] } = result;
  // The noun of a count has no singular, so a limit is shown without it.
  const unit = getUnitFactor(result) === 1 && /^[a-z -]+$/u.test(result.unit) ? '' : result.unit;
  if (value === null) return `${name} is not known`;
  const limits = comparisons.flatMap(({ operator, left, right }) => {
    const [measure, constant] = readsMeasure(right) ? [right, left] : [left, right];
    if (measure.type !== 'signal' || measure.path !== path || readsMeasure(constant) || operator === 'in') return [];
    const limit = evaluate(constant, () => null);
    if (typeof limit !== 'number' || operator === '==' || operator === '!=') return [];
    return `limit ${formatMeasure({ value: limit * getUnitFactor(result), unit })}`;
  });
  const [shown, range] = [formatMeasure(result), formatBounds(result)];
  const isLowerBound = high === null && low === value;
  const details = [...(isLowerBound || range === shown ? [] : [range]), ...limits];
  return `${name} was ${isLowerBound ? range : shown}${details.length === 0 ? '' : ` (${details.join('; ')})`}`;
}

function formatBounds({ value, unit, bounds }: MeasureResult): string {
  const [low, high] = (bounds ?? [value, value]).map((bound) =>
    bound === null ? null : formatMeasure({ value: bound, unit }),
  );
  if (low === null || high === null)
    return low === high ? 'any value' : low === null ? `at most ${high}` : `at least ${low}`;
  return low === high ? String(low) : `${low} to ${high}`;
}

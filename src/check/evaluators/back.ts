import type { PlannedCheck } from '../../plan/plan.ts';
import { atMost, getLastEnd } from '../bounds/quantities.ts';
import { getSlowestNs, getStalenessNs } from '../bounds/signal-log.ts';
import { readTruth } from '../bounds/truth.ts';
import {
  inconclusiveFinding,
  describeUnobservedTime,
  explainMissingData,
  type CheckContext,
  type CheckFinding,
} from '../check-context.ts';
import { toConditionSubject, describeConstantCondition } from '../explain/condition-subject.ts';
import { explainMissingTime, explainTiming, explainTooClose } from '../explain/explain-doubt.ts';
import { explainLateOutage, explainMissingFailover } from './failover.ts';
import { findFaultBoundaryAt, findNextFaultBoundary } from '../log/run-times.ts';
import { totalNs } from '../time-spans.ts';
import { resolveBoundary } from '../windows.ts';
import { formatNs } from '../format.ts';

type BackCheck = Extract<PlannedCheck, { form: 'back' }>;

/**
 * Evaluates a recovery check, `back: EXPR`. The last outage must end at most `within` after a boundary, such as the
 * start or end of a step. The observation ends when a fault first starts or ends after that deadline, or with the run.
 */
export function evaluateBack(check: BackCheck, context: CheckContext): CheckFinding {
  const { expression, withinNs } = check;
  const { times } = context;
  const boundary = resolveBoundary(check.of, times);
  if (!boundary.found) return inconclusiveFinding(boundary.reason);
  const fromNs = boundary.atNs;
  if (fromNs >= times.endNs) return inconclusiveFinding('the run ended before this check could start');
  const deadlineNs = fromNs + withinNs;
  const { atNs: toNs, text: ending } = findNextFaultBoundary(times, deadlineNs) ?? {
    atNs: times.endNs,
    text: 'the run ended',
  };
  const window = { fromNs, toNs };
  const noDataReason = explainMissingData(expression, context, window);
  if (noDataReason !== undefined) return inconclusiveFinding(noDataReason, window);

  const truth = readTruth(expression, false, window, context);
  const recovery = getLastEnd(truth, fromNs);
  const recoveredNs = fromNs + recovery.high;
  const resolutionNs = getSlowestNs(expression, context);
  const minStableNs = Math.max(check.holdNs, getStalenessNs(expression, context));
  const lastOutage = truth.seen.at(-1);
  const isStillDown = lastOutage?.toNs === toNs;

  const explainLateDoubt = (): string => {
    const late = truth.doubts.filter((doubt) => doubt.toNs > deadlineNs);
    const missing = explainMissingTime(late, truth, expression, context, 'at or after the time limit');
    const last = late.at(-1);
    if (missing !== undefined || last === undefined)
      return missing ?? explainTooClose(recovery, withinNs, resolutionNs);
    const timeoutNs = getSlowestNs(expression, context, ({ probe }) => probe?.timeoutNs ?? 0);
    const next = last.toNs === toNs && timeoutNs > 0 ? findFaultBoundaryAt(times, toNs)?.edge : undefined;
    if (next === 'start') {
      return 'the next fault may have dropped requests that were still in flight. Test the two faults in separate runs';
    }
    if (next === 'end') {
      return `the answers may have arrived only after ${ending}, because the probe waits up to ${formatNs(timeoutNs)} for each one. Lower the probe's timeout, or make the step longer`;
    }
    const isNearLimit = last.fromNs <= deadlineNs && recovery.seen > 0;
    return isNearLimit
      ? explainTooClose({ ...recovery, low: last.fromNs - fromNs }, withinNs, resolutionNs)
      : explainTiming(last, expression, context);
  };
  const explainUnproven = (): string | undefined => {
    if (isStillDown && toNs <= deadlineNs) return 'the run ended before the time limit, so recovery was not observed';
    if (recovery.high > withinNs) return explainLateDoubt();
    if (toNs >= deadlineNs && toNs - recoveredNs >= minStableNs) {
      const late = lastOutage === undefined ? explainLateOutage(check, window, context) : undefined;
      return late ?? explainMissingFailover(check, { fromNs, recoveredNs, minStableNs }, context);
    }
    const needed = toNs - recoveredNs < minStableNs ? `at least ${formatNs(minStableNs)}` : 'until the time limit';
    return `the recovery was observed for only ${formatNs(toNs - recoveredNs)} before ${ending}, but it must last ${needed}`;
  };
  const isFailed = atMost(recovery, withinNs) === 'fail';
  const doubt = isFailed ? undefined : explainUnproven();

  const { text, valueWhenMet, valueWhenUnmet } = toConditionSubject(check);
  const describe = (): string => {
    if (lastOutage === undefined) return describeConstantCondition(text, valueWhenMet, truth.unknown.length > 0);
    if (!isStillDown) return `recovered after ${formatNs(recovery.seen)}`;
    // The outage may have begun before the observation.
    const length = `${lastOutage.fromNs === fromNs ? 'at least ' : ''}${formatNs(toNs - lastOutage.fromNs)}`;
    return `${isFailed ? 'did not recover: ' : ''}${text} had been ${valueWhenUnmet} for ${length} when ${ending}`;
  };
  const unobserved = describeUnobservedTime({ fromNs, toNs: deadlineNs + check.holdNs }, context);
  const observed = isStillDown ? null : recovery.seen;
  return {
    outcome: isFailed ? 'fail' : doubt === undefined ? 'pass' : 'inconclusive',
    observed: describe(),
    notes: doubt === undefined ? [] : [doubt, unobserved].filter((note) => note !== ''),
    margin: observed === null ? null : { of: 'within', unit: 'ns', value: withinNs - observed },
    window,
    violations: isFailed ? truth.seen : [],
    unknownNs: totalNs(truth.unknown),
    budget: [{ of: 'within', unit: 'ns', observed, allowed: withinNs, resolution: resolutionNs }],
  };
}

import type { PlannedReached } from '../plan/plan.ts';
import type { Expression } from '../scenario/expression/ast.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import { getObservedIntervals, getStalenessNs, type CheckContext } from './check-context.ts';
import type { ReachedResult } from './result.ts';
import { mayBeSamplingArtifact } from './sampling-artifact.ts';
import { getSignalOwner, omitSignals } from './signal-history.ts';
import { findStaleLatencies } from './stale-latency.ts';
import { exceedsToleratedGap } from './tolerated-gap.ts';
import { getResolutionNs, spansWhere, type TimeSpan } from './value-intervals.ts';
import { mayStartStale, resolvePeriods, type WindowPeriod } from './window-periods.ts';

type Sighting = Pick<ReachedResult, 'outcome' | 'atNs'>;

const UNKNOWN: Sighting = { outcome: 'unknown', atNs: null };

/**
 * Evaluates `reached: EXPR` for one run. The state is reached only if it was certainly observed in the window, and not
 * reached only if the whole window was observed and the run completed.
 */
export function evaluateReached(entry: PlannedReached, context: CheckContext): ReachedResult {
  const { name, text, expression, during } = entry;
  const window = resolvePeriods(during, expression, context);
  if (!window.found || hasUnreliableSignal(expression, context)) return toUnknownReached(entry);
  const sightings = window.periods.map((period) => findSighting(expression, period, context));
  const first = sightings.find(({ outcome }) => outcome === 'reached');
  if (first !== undefined) return { name, condition: text, ...first };
  const isRuledOut =
    context.times.reason === 'completed' &&
    window.incompleteReason === undefined &&
    sightings.every(({ outcome }) => outcome === 'not-reached');
  return isRuledOut ? { name, condition: text, outcome: 'not-reached', atNs: null } : toUnknownReached(entry);
}

/** Returns whether a signal has no known resolution, or describes a broken ledger client instead of the store. */
function hasUnreliableSignal(expression: Expression, { histories, probes }: CheckContext): boolean {
  return getSignalPaths(expression).some(
    (path) =>
      histories.get(path)?.declared === null ||
      probes.ledgerProblems.some(({ ledger, scope }) => scope === 'run' && ledger === getSignalOwner(path)),
  );
}

export function toUnknownReached({ name, text }: PlannedReached): ReachedResult {
  return { name, condition: text, ...UNKNOWN };
}

function findSighting(expression: Expression, span: WindowPeriod, runContext: CheckContext): Sighting {
  // A latency keeps its old value while a probe gets no answers.
  const staleLatencies = findStaleLatencies({ expression }, span, runContext);
  const context = { ...runContext, histories: omitSignals(runContext.histories, staleLatencies) };
  const stalenessNs = mayStartStale(span) ? getStalenessNs(expression, context) : 0;
  // Look beyond both ends, so that a period keeps its real length and the changes that bound it.
  const marginNs = getResolutionNs(expression, context.histories) + 1;
  const extended = { fromNs: span.fromNs - marginNs, toNs: span.toNs + marginNs };
  const trueSpans = spansWhere(getObservedIntervals(expression, context, extended), (value) => value === true).filter(
    ({ fromNs, toNs }) => toNs > span.fromNs && fromNs < span.toNs,
  );
  const isLeftOver = ({ fromNs, toNs }: TimeSpan): boolean =>
    fromNs < span.fromNs && Math.min(toNs, span.toNs) - span.fromNs < stalenessNs;
  const first = trueSpans.find((each) => !isLeftOver(each) && !mayBeSamplingArtifact(each, expression, context));
  if (first !== undefined) return { outcome: 'reached', atNs: Math.max(first.fromNs, span.fromNs) };
  const gaps = spansWhere(getObservedIntervals(expression, context, span), (value) => value === null);
  const mayBeMissed =
    trueSpans.length > 0 ||
    span.toNs - span.fromNs < stalenessNs ||
    exceedsToleratedGap(expression, context, span, gaps);
  return mayBeMissed ? UNKNOWN : { outcome: 'not-reached', atNs: null };
}

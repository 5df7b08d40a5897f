import type { PlannedReached } from '../plan/plan.ts';
import type { Expression } from '../scenario/expression/ast.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import { getObservedIntervals, getStalenessNs, type CheckContext } from './check-context.ts';
import type { ReachedResult } from './result.ts';
import { mayBeSamplingArtifact } from './sampling-artifact.ts';
import { omitSignals } from './signal-history.ts';
import { findStaleLatencies } from './stale-latency.ts';
import { exceedsToleratedGap } from './tolerated-gap.ts';
import { getResolutionNs, spansWhere, type TimeSpan } from './value-intervals.ts';
import { resolveWindow } from './windows.ts';

type Sighting = Pick<ReachedResult, 'outcome' | 'atNs'>;

const UNKNOWN: Sighting = { outcome: 'unknown', atNs: null };

/**
 * Evaluates `reached: EXPR` for one run. The state is reached only if it was certainly observed in the window, and not
 * reached only if the whole window was observed and the run completed.
 */
export function evaluateReached(entry: PlannedReached, context: CheckContext): ReachedResult {
  const { name, text, expression, during } = entry;
  const window = resolveWindow(during, context.times);
  const isUndeclared = getSignalPaths(expression).some((path) => context.histories.get(path)?.declared === null);
  if (!window.found || isUndeclared) return toUnknownReached(entry);
  const sighting = findSighting(expression, window, context);
  if (sighting.outcome === 'not-reached' && context.times.reason !== 'completed') return toUnknownReached(entry);
  return { name, condition: text, ...sighting };
}

export function toUnknownReached({ name, text }: PlannedReached): ReachedResult {
  return { name, condition: text, ...UNKNOWN };
}

function findSighting(expression: Expression, span: TimeSpan, runContext: CheckContext): Sighting {
  // A latency keeps its old value while a probe gets no answers.
  const staleLatencies = findStaleLatencies({ expression }, span, runContext);
  const context = { ...runContext, histories: omitSignals(runContext.histories, staleLatencies) };
  const stalenessNs = getStalenessNs(expression, context);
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

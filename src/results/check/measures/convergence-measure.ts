import { maxOf } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { PlannedMeasure } from '../../../experiment/plan/plan.ts';
import { fromBounds } from '../../../input/scenario/expression/partial-value.ts';
import { readEpisodes } from '../bounds/episodes.ts';
import { withMissedNs } from '../bounds/missed-computation.ts';
import { getSlowestNs } from '../bounds/signal-log.ts';
import { describeStrayLosses } from '../bounds/stray-losses.ts';
import type { CheckContext } from '../check-context.ts';
import { getSustainedNs, type ConvergenceCause } from '../convergence/convergence-events.ts';
import {
  computeFlowConvergence,
  explainMissingConvergence,
  type ConvergenceOutcome,
  type FlowConvergence,
} from '../convergence/flow-convergence.ts';
import { findPendingReaction, type PendingReaction } from '../convergence/hitless.ts';
import { computeTableConvergence } from '../convergence/table-convergence.ts';
import { formatNs } from '../../../base/text/format.ts';
import type { Widening } from '../limit.ts';
import type { MeasureStatus } from '../result.ts';
import { findNamedStep, resolveBoundary } from '../windows.ts';
import { toEstimate } from './measure-bounds.ts';
import { createUnknownValue, toMeasureBounds, type Measurement } from './measurement.ts';
import { toLossDerived, withPrefixStatistic } from './prefix-convergence.ts';
import { parseConvergenceSubject } from '../../../plugins/probe/prefixes/prefix-statistics.ts';
import { toLaterWait } from './episode-estimates.ts';

type Reaction = Pick<FlowConvergence, 'outcome' | 'firstNs' | 'fullNs' | 'resolutionNs'> & {
  readonly span: TimeSpan;
  readonly pending?: PendingReaction;
  readonly losses?: FlowConvergence['losses'];
  readonly strays?: FlowConvergence['strays'];
};

const STATUS_BY_OUTCOME: Readonly<Partial<Record<ConvergenceOutcome, MeasureStatus>>> = {
  unaffected: 'no-change',
  'no-reroute': 'no-reroute',
  unsettled: 'not-converged',
};

/**
 * Computes the convergence time after a step's first or last event, such as its fault becoming active or being cleared.
 */
export function measureConvergence(planned: PlannedMeasure, context: CheckContext): Measurement {
  const { id, statistic } = parseConvergenceSubject(planned.text);
  const measured = measureReaction({ ...planned, text: id }, withPrefixStatistic(id, statistic, context));
  return statistic === 'loss-derived' ? toLossDerived(id, measured, context) : measured;
}

function measureReaction(planned: PlannedMeasure, context: CheckContext): Measurement {
  const { text: id, window } = planned;
  const boundary = resolveBoundary(window.from, context.times);
  if (!boundary.found) return createUnknownValue(boundary.reason);
  const found = boundary.atNs === Infinity ? undefined : findConvergence(planned, context);
  if (found === undefined) return createUnknownValue(`no fault or action started or ended at ${window.text}`);
  const { span, outcome, fullNs, resolutionNs } = found;
  if (fullNs === null) {
    const period = `the ${formatNs(span.toNs - span.fromNs)} from ${window.text} to the next event or the end of the run`;
    if (outcome === 'unknown') return createUnknownValue(`${id} has incomplete data for ${period}`, span);
    const status = STATUS_BY_OUTCOME[outcome] ?? 'unknown';
    return {
      ...createUnknownValue(explainMissingConvergence(id, outcome, period, found.pending), span),
      status,
      ...estimateUnfinished(found, planned, context),
    };
  }
  const widenings = listSlowAnswers(id, span, fullNs, context);
  const sampled = {
    low: Math.max(0, fullNs - resolutionNs),
    high: withMissedNs(span.fromNs, Math.max(fullNs, resolutionNs), context),
  };
  const result = {
    value: fullNs / 1e9,
    bounds: toMeasureBounds(sampled, 1e-9),
    unit: 's',
    resolution: resolutionNs / 1e9,
    n: 1,
    window: span,
    notes: describeStrayLosses(id, found.strays ?? []),
    ...(outcome === 'unaffected' && { hasCleanSamples: true as const }),
  } as const;
  const high = maxOf([sampled.high, ...widenings.map(({ to }) => to ?? Infinity)]);
  return {
    ...result,
    bounds: toMeasureBounds({ ...sampled, high }, 1e-9),
    estimate: toEstimate({ ...result, form: 'convergence', status: 'exact' }),
    widenings,
  };
}

/** A slow answer may be an outage, and the flow has then not converged until it arrives. */
export function listSlowAnswers(
  id: string,
  span: TimeSpan,
  fullNs: number,
  context: CheckContext,
): readonly Widening[] {
  const answered = { type: 'signal', path: `${id}.answered`, offset: 0, length: 0 } as const;
  if (!context.histories.has(answered.path)) return [];
  const { waits, gapNs } = readEpisodes(answered, false, span, context);
  return waits.map((wait) => {
    const prolongsOutage = wait.fromNs <= span.fromNs + fullNs + gapNs;
    const widening = toLaterWait(wait, prolongsOutage ? span.fromNs : wait.fromNs);
    // A short wait after the outage must not lower the result.
    return { ...widening, to: Math.max(fullNs, widening.to ?? Infinity) };
  });
}

/** The network became stable no earlier than its first reaction. If it did not settle, that was just before the end. */
function estimateUnfinished(
  { outcome, span, firstNs, losses, resolutionNs }: Reaction,
  { expression }: PlannedMeasure,
  context: CheckContext,
): Pick<Measurement, 'estimate' | 'bounds'> {
  if (outcome !== 'unsettled' && outcome !== 'too-early') return {};
  const stableNs = getSustainedNs(getSlowestNs(expression, context));
  const unsettledNs = outcome === 'unsettled' ? span.toNs - span.fromNs - stableNs : 0;
  const firstLossEndNs = (losses?.[0]?.toNs ?? span.fromNs) - span.fromNs;
  const leastNs = Math.max(0, unsettledNs, (firstNs ?? firstLossEndNs) - resolutionNs);
  return {
    estimate: { value: fromBounds(leastNs, Infinity), widenings: [] },
    ...(outcome === 'unsettled' && { unit: 's', bounds: toMeasureBounds({ low: leastNs, high: Infinity }, 1e-9) }),
  };
}

/** Returns the reaction to the event that a `convergence` measure names, or undefined if there was no such event. */
function findConvergence({ text: id, window }: PlannedMeasure, context: CheckContext): Reaction | undefined {
  const isStart = window.from.edge === 'start';
  const { id: stepId, isOneOff = false } = findNamedStep(window.from, context.times) ?? {};
  // The end of a one-off fault is no event, so it stands for the fault itself.
  const isWanted = ({ step, kind }: ConvergenceCause): boolean =>
    step === stepId && (isStart || isOneOff || kind !== 'failing');
  const event = context
    .routing()
    .events.filter(({ causes }) => causes.some(isWanted))
    .at(isStart ? 0 : -1);
  if (event === undefined) return undefined;
  const isObserver = context.routing().routeObservers.includes(id);
  const computeConvergence = isObserver ? computeTableConvergence : computeFlowConvergence;
  const found = { ...computeConvergence(id, event, context), span: { fromNs: event.fromNs, toNs: event.toNs } };
  if (found.outcome !== 'unaffected') return found;
  const pending = findPendingReaction(id, event, found.resolutionNs, context);
  return pending === undefined ? { ...found, fullNs: 0 } : { ...found, pending };
}

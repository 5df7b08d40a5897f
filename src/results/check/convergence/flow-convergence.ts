import { maxOf } from '../../../base/collections/lists.ts';
import { partitionPoint } from '../../../base/collections/partition-point.ts';
import { coveringPrefixes } from '../../../base/net/ip-prefix.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import { MIN_RECURRENCES, MIN_SUSTAINED_CONVERGENCE_NS } from '../bounds/assumptions.ts';
import { findNormalLatencyNs } from '../bounds/outages.ts';
import { getSignalTiming, type Flow } from '../bounds/signal-log.ts';
import { findStrayLosses, isBriefLoss, toRoundLoss } from '../bounds/stray-losses.ts';
import { readSignal } from '../bounds/truth.ts';
import type { CheckContext } from '../check-context.ts';
import { getSignalResolutionNs, getSignalValueAt } from '../log/signal-history.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { overlapsAny, spansWhere } from '../time-spans.ts';
import { getSustainedNs, type ConvergenceEvent } from './convergence-events.ts';
import { isConvergenceCutShort } from './cut-short.ts';
import { explainPendingReaction, type PendingReaction } from './hitless.ts';
import { formatRoutes, type ConvergenceMilestone, type RoutesChangedEvent, type RoutingLog } from './routing-log.ts';
import { isScatteredLoss } from './scattered-loss.ts';

/**
 * How a flow or the forwarding tables reacted to an event. The less obvious outcomes are:
 * - restored: packets arrive again, on a path that the probe cannot see.
 * - no-reroute: some packets were lost or reordered, but the flow stayed alive on the same route.
 * - too-early: the network had recovered, but the run ended or the next event came before it had been stable for 5 s.
 * - unsettled: the network was still broken or still changing.
 */
export type ConvergenceOutcome =
  'converged' | 'restored' | 'unaffected' | 'no-reroute' | 'too-early' | 'unsettled' | 'unknown';

/**
 * Explains a missing convergence time.
 * @param window For example "the 20 s from cut.start to the next event or the end".
 */
export function explainMissingConvergence(
  id: string,
  outcome: ConvergenceOutcome,
  window: string,
  pending?: PendingReaction,
): string {
  if (pending !== undefined) return `${id} saw no change in ${window}, but ${explainPendingReaction(pending)}`;
  if (outcome === 'no-reroute')
    return `${id} was not rerouted in ${window}, but scattered packets were lost or reordered. Limit '${id}.loss' instead`;
  if (outcome !== 'too-early') return `${id} did not converge and stay stable for 5 s in ${window}`;
  return `${id} recovered, but the next event or the end of the run came before it had been stable for 5 s: make the step or 'recovery' longer`;
}

/** The effect of one event on a probe's packets. Packets are ordered by send time. */
export interface FlowConvergence {
  readonly outcome: ConvergenceOutcome;
  /** The periods of packet loss, or null if unknown. */
  readonly losses: readonly TimeSpan[] | null;
  /** The losses that a lossy link explains. They do not delay the convergence. */
  readonly strays: readonly TimeSpan[];
  /** The time from the event to the first good packet after a loss or on a new path. */
  readonly firstNs: number | null;
  /** The time from the event until all further packets were good and took the same path. */
  readonly fullNs: number | null;
  readonly resolutionNs: number;
  /** The flow's path before and after the event, or null if it is not known. */
  readonly paths: { readonly before: string; readonly after: string } | null;
  readonly milestones: readonly ConvergenceMilestone[];
}

/**
 * A safety margin for the transit time, because a packet may be slower than the maximum delay of the previous second.
 */
const TRANSIT_MARGIN_NS = 1e6;

/**
 * Measures how long a probe's packet flow took to recover from one event, such as the start of a fault. The `way`
 * signal, if the probe has one, is the path of its packets.
 */
export function computeFlowConvergence(probe: string, event: ConvergenceEvent, context: CheckContext): FlowConvergence {
  const { histories, routing } = context;
  // A packet that is in flight when an event happens belongs to that event, unless packets were already being lost.
  const getCutoffNs = (atNs: number): number => {
    const sentNs = atNs - getTransitNs(probe, atNs, context);
    return getSignalValueAt(histories.get(`${probe}.answered`), sentNs) === false ? atNs : sentNs;
  };
  const span = { fromNs: getCutoffNs(event.fromNs), toNs: getCutoffNs(event.toNs) };
  const resolutionNs = getSignalResolutionNs(histories.get(`${probe}.answered`));
  const empty = { resolutionNs, strays: [], firstNs: null, fullNs: null, paths: null, milestones: [] };
  const answered = readSignal(`${probe}.answered`, span, context);
  // An interrupted run never logs the outcome of its last packets.
  const wasInterrupted = context.times.reason !== 'completed' && event.toNs >= context.times.endNs;
  if (wasInterrupted || answered.length === 0 || answered.some(({ value }) => value === null)) {
    return { ...empty, outcome: 'unknown', losses: null };
  }
  const losses = spansWhere(answered, (value) => value === false);
  const hasPathSignal = histories.has(`${probe}.way`);
  const pathsTaken = hasPathSignal ? readSignal(`${probe}.way`, span, context) : [];
  if (pathsTaken.some(({ value }) => value === null)) return { ...empty, outcome: 'unknown', losses };

  const pathChangesNs = pathsTaken.slice(1).map(({ fromNs }) => fromNs);
  const background = context.getBackgroundLoss(
    event.fromNs,
    event.causes.map(({ step }) => step),
  );
  const strays =
    background.ratio > 0
      ? findStrayLosses(
          losses,
          span,
          resolutionNs,
          toRoundLoss(background, context.sources.get(probe)?.probe?.flowCount ?? 1),
        )
      : findLastingStrayLosses(losses, span, resolutionNs, pathChangesNs);
  const outages = without(losses, strays);
  const defaults = { ...empty, losses, strays };
  const transitionsNs = [...outages.map(({ toNs }) => toNs), ...pathChangesNs].sort((a, b) => a - b);
  const lastReordering = routing()
    .disorders.get(probe)
    ?.findLast(({ from, to }) => to >= event.fromNs && from < event.toNs);
  const stableFromNs = Math.max(transitionsNs.at(-1) ?? -Infinity, lastReordering?.to ?? -Infinity);
  if (stableFromNs === -Infinity) return { ...defaults, outcome: 'unaffected' };

  const isSustained = span.toNs - stableFromNs >= getSustainedNs(resolutionNs);
  const paths = hasPathSignal
    ? { before: String(pathsTaken[0]?.value), after: String(pathsTaken.at(-1)?.value) }
    : null;
  const keptRoute = hasPathSignal
    ? pathsTaken.length === 1 && findRouteChanges(probe, event, routing()).length === 0
    : areTablesUnchanged(event, context);
  // A long outage with a lasting recovery counts as a convergence, even on the same route.
  const isLossWithoutOutage =
    isScatteredLoss(outages, span, resolutionNs) &&
    (!isSustained || outages.every((loss) => isBriefLoss(loss, resolutionNs)));
  if (keptRoute && isLossWithoutOutage) return { ...defaults, outcome: 'no-reroute', paths };

  const sinceEvent = (ns: number): number => Math.max(0, ns - event.fromNs);
  const [firstTransitionNs = Infinity] = transitionsNs;
  const partial = {
    ...defaults,
    firstNs: firstTransitionNs < span.toNs ? sinceEvent(firstTransitionNs) : null,
    paths,
  };
  if (!isSustained) {
    const changesNs = [...transitionsNs, stableFromNs];
    const isAlive = stableFromNs < span.toNs;
    // A flow that has failed more than once may still be flapping.
    const wasDelivered =
      outages.length <= 1 &&
      stableFromNs + getMaxLatencyNs(probe, { fromNs: stableFromNs, toNs: stableFromNs + resolutionNs }, context) <
        event.toNs;
    const isTooEarly = isAlive && isConvergenceCutShort(changesNs, event, context.times.endNs, wasDelivered);
    return { ...partial, outcome: isTooEarly ? 'too-early' : 'unsettled' };
  }
  // The span ends when the first packet of the stable flow has arrived.
  const milestoneSpan = {
    fromNs: event.fromNs,
    toNs: stableFromNs + getTransitNs(probe, stableFromNs + MIN_SUSTAINED_CONVERGENCE_NS, context),
  };
  return {
    ...partial,
    outcome: hasPathSignal ? 'converged' : 'restored',
    fullNs: sinceEvent(stableFromNs),
    milestones: findMilestones(probe, milestoneSpan, partial.paths?.after, routing()),
  };
}

/** A lab can also cause loss by itself, for example with netem. Such loss goes on after the network has converged. */
function findLastingStrayLosses(
  losses: readonly TimeSpan[],
  span: TimeSpan,
  packetGapNs: number,
  pathChangesNs: readonly number[],
): readonly TimeSpan[] {
  const strays = findStrayLosses(losses, span, packetGapNs, { ratio: 1, hasBursts: false });
  const lastChangeNs = maxOf([...without(losses, strays).map(({ toNs }) => toNs), ...pathChangesNs]);
  const later = strays.filter(({ fromNs }) => fromNs > lastChangeNs);
  const goesOn = later.length >= MIN_RECURRENCES && later.at(-1)!.fromNs > lastChangeNs + getSustainedNs(packetGapNs);
  return lastChangeNs > -Infinity && goesOn ? strays : [];
}

function without(losses: readonly TimeSpan[], strays: readonly TimeSpan[]): readonly TimeSpan[] {
  return losses.filter((loss) => !overlapsAny(strays, loss));
}

/** Returns how long a packet can be in flight at this time without having waited. */
function getTransitNs(probe: string, atNs: number, context: CheckContext): number {
  const delays = ['delay', 'rtt', 'latency'].map((name) =>
    Number(getSignalValueAt(context.histories.get(`${probe}.${name}-max`), atNs)),
  );
  const flow = getSignalTiming(`${probe}.answered`, context).probe;
  const normalNs = flow && findLastNormalLatencyNs(flow, atNs, context);
  return Math.min(maxOf(delays), normalNs ?? Infinity) + TRANSIT_MARGIN_NS;
}

/** Returns an upper bound for the latency of the packets that were sent in this span, including any wait in a queue. */
function getMaxLatencyNs(probe: string, sent: TimeSpan, context: CheckContext): number {
  const seconds = getSignalTiming(`${probe}.answered`, context).probe?.seconds ?? [];
  const delays = seconds
    .filter(({ since }) => since + NS_PER_S > sent.fromNs && since <= sent.toNs)
    .flatMap(({ delayMaxNs }) => delayMaxNs ?? []);
  return delays.length === 0 ? Infinity : maxOf(delays) + TRANSIT_MARGIN_NS;
}

function findLastNormalLatencyNs(flow: Flow, atNs: number, context: CheckContext): number | undefined {
  const { seconds } = flow;
  for (let i = partitionPoint(seconds, ({ since }) => since + NS_PER_S > atNs) - 1; i >= 0; i--) {
    const latencyNs = findNormalLatencyNs(seconds[i]!, flow, context);
    if (latencyNs !== undefined) return latencyNs;
  }
  return undefined;
}

/** Returns true only if a `routes` observer covered the whole span and saw no route change. */
function areTablesUnchanged(span: TimeSpan, context: CheckContext): boolean {
  const log = context.routing();
  return log.routeObservers.some((id) => hasAllRouteChanges(id, span, context)) && log.changesIn(span).length === 0;
}

/** Returns whether a `routes` observer covered the whole span. */
export function hasAllRouteChanges(observer: string, span: TimeSpan, context: CheckContext): boolean {
  const intervals = readSignal(`${observer}.changes`, span, context);
  return intervals.length > 0 && intervals.every(({ value }) => value !== null);
}

/** Returns the route changes for the flow's destination, each reduced to the prefixes that cover it. */
function findRouteChanges(probe: string, span: TimeSpan, log: RoutingLog): readonly RoutesChangedEvent[] {
  const address = log.addresses.get(probe);
  if (address === undefined) return [];
  const covering = new Set(coveringPrefixes(address));
  return log.changesIn(span).flatMap((change) => {
    const routes = change.routes
      .map(({ via, prefixes }) => ({ via, prefixes: prefixes.filter((to) => covering.has(to)) }))
      .filter(({ prefixes }) => prefixes.length > 0);
    return routes.length > 0 ? [{ ...change, routes }] : [];
  });
}

/**
 * Returns the milestones of the last route change for the flow's address. If the flow's path is known, only nodes on
 * that path count.
 */
function findMilestones(
  probe: string,
  span: TimeSpan,
  flowPath: string | undefined,
  log: RoutingLog,
): readonly ConvergenceMilestone[] {
  const nodes = flowPath === undefined ? undefined : log.nodesOn(flowPath);
  const change = findRouteChanges(probe, span, log).findLast(({ node }) => nodes?.has(node) !== false);
  return change === undefined ? [] : log.milestones(change, formatRoutes(change.routes), span.fromNs);
}

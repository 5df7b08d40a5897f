import { coveringPrefixes } from '../../ip-prefix.ts';
import type { CheckContext } from '../check-context.ts';
import { valueAt } from '../signal-history.ts';
import { spansWhere, stretchesOfSignal, type Span } from '../truth.ts';
import { SUSTAINED_NS } from './convergence-events.ts';
import { isCutShort } from './cut-short.ts';
import { routesText, type Milestone, type RouteChange, type RoutingLog } from './routing-log.ts';
import { isBrief, isScatteredLoss } from './scattered-loss.ts';

/**
 * - restored: packets arrive again, on a path that the probe cannot see.
 * - no-reroute: some packets were lost or reordered, but the flow stayed alive on the same route.
 * - too-early: the network had recovered, but the run ended or the next event came before the quiet period was over.
 * - unsettled: the network was still broken or still changing.
 */
export type ConvergenceOutcome =
  'converged' | 'restored' | 'unaffected' | 'no-reroute' | 'too-early' | 'unsettled' | 'unknown';

/** Explains a missing convergence time. @param window for example "the 20 s from cut.start to the next event or the end" */
export function whyNotConverged(id: string, outcome: ConvergenceOutcome, window: string): string {
  if (outcome === 'unaffected') return `${id} saw no change in ${window}`;
  if (outcome === 'no-reroute') return `${id} was not rerouted in ${window}`;
  if (outcome !== 'too-early') return `${id} did not converge and stay stable for 5 s in ${window}`;
  return `${id} recovered, but the next event or the end of the run came before it had been stable for 5 s: make the step or 'recovery' longer`;
}

/** What one event did to the packets of a probe, by their times of sending. */
export interface FlowConvergence {
  readonly outcome: ConvergenceOutcome;
  /** when packets were lost; null: not known */
  readonly losses: readonly Span[] | null;
  /** since the event: the first good packet after a loss or on another way */
  readonly firstNs: number | null;
  /** since the event: from this packet on all were good, and took one way */
  readonly fullNs: number | null;
  readonly resolutionNs: number;
  readonly ways: { readonly before: string; readonly after: string } | null;
  readonly milestones: readonly Milestone[];
}

/** On top of the longest delay of the second before, which the next packet may exceed. */
const TRANSIT_MARGIN_NS = 1e6;

export function flowConvergence(
  probe: string,
  event: Span,
  context: CheckContext,
): FlowConvergence {
  const { histories, routing } = context;
  // a packet that is on its way when something happens is that event's, unless packets were being lost already
  const borderNs = (atNs: number): number => {
    const sentNs = atNs - transitNs(probe, atNs, context);
    return valueAt(histories.get(`${probe}.answered`), sentNs) === false ? atNs : sentNs;
  };
  const span = { fromNs: borderNs(event.fromNs), toNs: borderNs(event.toNs) };
  const resolutionNs = histories.get(`${probe}.answered`)?.declared?.resolutionNs ?? 0;
  const none = { resolutionNs, firstNs: null, fullNs: null, ways: null, milestones: [] };
  const answered = stretchesOfSignal(`${probe}.answered`, histories, span);
  // the fate of the last packets of a run that was cut short was never written
  const wasInterrupted = context.times.reason !== 'completed' && event.toNs >= context.times.endNs;
  if (wasInterrupted || answered.length === 0 || answered.some(({ value }) => value === null)) {
    return { ...none, outcome: 'unknown', losses: null };
  }
  const losses = spansWhere(answered, (value) => value === false);
  const seesWay = histories.has(`${probe}.way`);
  const taken = seesWay ? stretchesOfSignal(`${probe}.way`, histories, span) : [];
  if (taken.some(({ value }) => value === null)) return { ...none, outcome: 'unknown', losses };

  const turnsNs = [
    ...losses.map(({ toNs }) => toNs),
    ...taken.slice(1).map(({ fromNs }) => fromNs),
  ];
  turnsNs.sort((a, b) => a - b);
  const disorder = routing()
    .disorders.get(probe)
    ?.findLast(({ from, to }) => to >= event.fromNs && from < event.toNs);
  const goodNs = Math.max(turnsNs.at(-1) ?? -Infinity, disorder?.to ?? -Infinity);
  if (goodNs === -Infinity) return { ...none, outcome: 'unaffected', losses };

  // five packets, and five seconds at least
  const isSustained = span.toNs - goodNs >= Math.max(SUSTAINED_NS, 5 * resolutionNs);
  const ways = seesWay
    ? { before: String(taken[0]?.value), after: String(taken.at(-1)?.value) }
    : null;
  const keptRoute = seesWay
    ? taken.length === 1 && routeChangesOf(probe, event, routing()).length === 0
    : areTablesUnchanged(event, context);
  // Long outages that ended for good are a convergence, even on the same route.
  const isPlainLoss =
    isScatteredLoss(losses, span, resolutionNs) &&
    (!isSustained || losses.every((loss) => isBrief(loss, resolutionNs)));
  if (keptRoute && isPlainLoss) return { ...none, outcome: 'no-reroute', losses, ways };

  const sinceEvent = (ns: number): number => Math.max(0, ns - event.fromNs);
  const [firstTurnNs = Infinity] = turnsNs;
  const seen = {
    ...{ ...none, losses },
    firstNs: firstTurnNs < span.toNs ? sinceEvent(firstTurnNs) : null,
    ways,
  };
  if (!isSustained) {
    const changesNs = [...turnsNs, goodNs];
    const isAlive = goodNs < span.toNs;
    const isTooEarly = isAlive && isCutShort(changesNs, event, context.times.endNs);
    return { ...seen, outcome: isTooEarly ? 'too-early' : 'unsettled' };
  }
  const untilArrived = {
    fromNs: event.fromNs,
    toNs: goodNs + transitNs(probe, goodNs + SUSTAINED_NS, context),
  };
  return {
    ...seen,
    outcome: seesWay ? 'converged' : 'restored',
    fullNs: sinceEvent(goodNs),
    milestones: milestonesOf(probe, untilArrived, seen.ways?.after, routing()),
  };
}

function transitNs(probe: string, atNs: number, { histories }: CheckContext): number {
  const delays = ['delay', 'rtt', 'latency'].map((name) =>
    Number(valueAt(histories.get(`${probe}.${name}-max`), atNs)),
  );
  return Math.max(...delays) + TRANSIT_MARGIN_NS;
}

/** True only if an observer `routes` watched the whole span and saw no route change. */
function areTablesUnchanged(span: Span, { histories, routing }: CheckContext): boolean {
  const isWatched = [...histories.keys()]
    .filter((path) => path.endsWith('.black-holes'))
    .map((path) => stretchesOfSignal(path.replace(/black-holes$/u, 'changes'), histories, span))
    .some((stretches) => stretches.length > 0 && stretches.every(({ value }) => value !== null));
  return isWatched && routing().changesIn(span).length === 0;
}

/** The route changes for the flow's destination, each reduced to the prefixes that cover it. */
function routeChangesOf(probe: string, span: Span, log: RoutingLog): readonly RouteChange[] {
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

/** Those of the last change of a route for the flow's address; on its way, where that is known. */
function milestonesOf(
  probe: string,
  span: Span,
  way: string | undefined,
  log: RoutingLog,
): readonly Milestone[] {
  const nodes = way === undefined ? undefined : log.nodesOn(way);
  const change = routeChangesOf(probe, span, log).findLast(
    ({ node }) => nodes?.has(node) !== false,
  );
  return change === undefined ? [] : log.milestones(change, routesText(change.routes), span.fromNs);
}

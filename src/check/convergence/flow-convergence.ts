import { coveringPrefixes } from '../../ip-prefix.ts';
import type { CheckContext } from '../check-context.ts';
import { valueAt } from '../signal-history.ts';
import { spansWhere, stretchesOfSignal, type Span } from '../truth.ts';
import { SUSTAINED_NS } from './convergence-events.ts';
import { routesText, type Milestone, type RoutingLog } from './routing-log.ts';

/**
 * restored: packets arrive again and stay well, by a way that the probe does not see. unsettled: the next event or the end
 * came before it had been well for long enough.
 */
export type ConvergenceOutcome = 'converged' | 'restored' | 'unaffected' | 'unsettled' | 'unknown';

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
  const isCutShort = context.times.reason !== 'completed' && event.toNs >= context.times.endNs;
  if (isCutShort || answered.length === 0 || answered.some(({ value }) => value === null)) {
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

  const sinceEvent = (ns: number): number => Math.max(0, ns - event.fromNs);
  const [firstTurnNs = Infinity] = turnsNs;
  const seen = {
    ...{ ...none, losses },
    firstNs: firstTurnNs < span.toNs ? sinceEvent(firstTurnNs) : null,
    ways: seesWay ? { before: String(taken[0]?.value), after: String(taken.at(-1)?.value) } : null,
  };
  // five packets, and five seconds at least
  if (span.toNs - goodNs < Math.max(SUSTAINED_NS, 5 * resolutionNs)) {
    return { ...seen, outcome: 'unsettled' };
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

/** Those of the last change of a route for the flow's address; on its way, where that is known. */
function milestonesOf(
  probe: string,
  span: Span,
  way: string | undefined,
  log: RoutingLog,
): readonly Milestone[] {
  const address = log.addresses.get(probe);
  if (address === undefined) return [];
  const covering = new Set(coveringPrefixes(address));
  const nodes = way === undefined ? undefined : log.nodesOn(way);
  for (const change of log.changesIn(span).toReversed()) {
    if (nodes?.has(change.node) === false) continue;
    const own = change.routes
      .map(({ via, prefixes }) => ({ via, prefixes: prefixes.filter((to) => covering.has(to)) }))
      .filter(({ prefixes }) => prefixes.length > 0);
    if (own.length > 0) return log.milestones(change, routesText(own), span.fromNs);
  }
  return [];
}

import { readEpisodes } from '../../check/bounds/episodes.ts';
import { getTotal } from '../../check/bounds/quantities.ts';
import type { CheckContext } from '../../check/check-context.ts';
import type { ConvergenceEvent } from '../../check/convergence/convergence-events.ts';
import { computeFlowConvergence, type FlowConvergence } from '../../check/convergence/flow-convergence.ts';
import { listRouteObservers, type ConvergenceMilestone } from '../../check/convergence/routing-log.ts';
import { computeTableConvergence } from '../../check/convergence/table-convergence.ts';
import { isWidenedByWaits } from '../../check/limit.ts';
import { listSlowAnswers } from '../../check/measures/convergence-measure.ts';
import { listHiddenTime } from '../../check/measures/episode-estimates.ts';
import { longestNs, totalNs } from '../../check/time-spans.ts';
import { maxOf, unique } from '../../../base/collections/lists.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { fromBounds } from '../../../input/scenario/expression/partial-value.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { selectRangeMs, toMs } from '../format-values.ts';
import type { ReportConvergence, ReportFlow, ReportPhase, ReportTables } from '../report.ts';

/**
 * The maximum number of convergence events (fault starts and ends) in a report. A flapping link causes thousands,
 * mostly too close together to measure. The events with the most time until the next event are kept.
 */
const MAX_EVENTS = 100;

/**
 * Builds the report's routing convergence section. Returns undefined if the run had no convergence events, or if it
 * has no `routes` observer, no `path` probe and no convergence measure for a probe with `flows`.
 */
export function buildConvergenceReport(
  plan: Plan,
  events: readonly RunEvent[],
  context: CheckContext,
): ReportConvergence | undefined {
  const { histories, routing } = context;
  const flowProbeIds = plan.probes.map(({ id }) => id).filter((id) => histories.has(`${id}.answered`));
  const routeObserverIds = listRouteObservers(plan.observers).filter((id) => histories.has(`${id}.black-holes`));
  const showsConvergence = (id: string): boolean =>
    histories.has(`${id}.way`) ||
    (histories.has(`${id}.hit`) && plan.measures.some(({ form, text }) => form === 'convergence' && text === id));
  if (routeObserverIds.length === 0 && !flowProbeIds.some(showsConvergence)) return undefined;
  const allEvents = routing().events;
  if (allEvents.length === 0) return undefined;
  const longestEvents = allEvents
    .toSorted((a, b) => b.toNs - b.fromNs - (a.toNs - a.fromNs))
    .slice(0, MAX_EVENTS)
    .sort((a, b) => a.fromNs - b.fromNs);
  return {
    events: longestEvents.map((event) => ({
      causes: [...event.causes],
      span: { fromMs: toMs(event.fromNs), toMs: toMs(event.toNs) },
      isLast: event === allEvents.at(-1),
      flows: flowProbeIds.map((id) => toReportFlow(id, event, context)),
      tables: routeObserverIds.map((id) => toReportTables(id, event, context)),
    })),
    leftOut: allEvents.length - longestEvents.length,
    timers: collectTimers(events),
  };
}

function toReportFlow(name: string, event: ConvergenceEvent, context: CheckContext): ReportFlow {
  const flow = computeFlowConvergence(name, event, context);
  const { outcome, losses, paths } = flow;
  return {
    name,
    outcome,
    ways: paths,
    resolutionMs: toMs(flow.resolutionNs),
    loss: losses && {
      count: losses.length,
      totalMs: toMs(totalNs(losses)),
      ...describeLossRange(name, event, flow, context),
      longestMs: toMs(longestNs(losses)),
    },
    firstMs: toMsOrNull(flow.firstNs),
    fullMs: toMsOrNull(flow.fullNs),
    ...describeFullRange(name, event, flow, context),
    phases: flow.milestones.map(toReportPhase),
  };
}

/** Slow answers can hide a loss. The bounds and the resolution are those of the measure `time: not PROBE.answered`. */
function describeLossRange(
  probe: string,
  event: ConvergenceEvent,
  { losses, resolutionNs }: FlowConvergence,
  context: CheckContext,
): { readonly rangeMs?: [number, number] } {
  const answered = { type: 'signal', path: `${probe}.answered`, offset: 0, length: 0 } as const;
  const episodes = readEpisodes(answered, false, event, context);
  const valueNs = totalNs(losses ?? []);
  const sampled = getTotal(episodes.truth);
  const lowNs = Math.min(valueNs, sampled.low);
  const widenings = listHiddenTime('time', [episodes]);
  const highNs = maxOf([valueNs, ...widenings.map(({ to }) => to)]);
  const resolution = resolutionNs * Math.sqrt(Math.max(1, losses?.length ?? 0));
  const hasSlowAnswers = isWidenedByWaits({ value: fromBounds(0, sampled.high), widenings }, resolution);
  const rangeMs = selectRangeMs(valueNs, [lowNs, highNs], { resolution, hasSlowAnswers });
  return rangeMs === undefined ? {} : { rangeMs };
}

/** The bounds are those of the measure `convergence: PROBE`. */
function describeFullRange(
  probe: string,
  event: ConvergenceEvent,
  { fullNs, resolutionNs }: FlowConvergence,
  context: CheckContext,
): Pick<ReportFlow, 'fullRangeMs'> {
  if (fullNs === null) return {};
  const widenings = listSlowAnswers(probe, event, fullNs, context);
  const highNs = maxOf([fullNs, ...widenings.flatMap(({ to }) => to ?? [])]);
  const hasSlowAnswers = isWidenedByWaits(
    { value: fromBounds(0, Math.max(fullNs, resolutionNs)), widenings },
    resolutionNs,
  );
  const fullRangeMs = selectRangeMs(fullNs, [Math.max(0, fullNs - resolutionNs), highNs], {
    resolution: resolutionNs,
    hasSlowAnswers,
  });
  return fullRangeMs === undefined ? {} : { fullRangeMs };
}

function toReportTables(name: string, event: ConvergenceEvent, context: CheckContext): ReportTables {
  const tables = computeTableConvergence(name, event, context);
  return {
    name,
    outcome: tables.outcome,
    resolutionMs: toMs(tables.resolutionNs),
    firstMs: toMsOrNull(tables.firstNs),
    fullMs: toMsOrNull(tables.fullNs),
    unreachableMs: toMsOrNull(tables.unreachableNs),
    loopsMs: toMsOrNull(tables.loopsNs),
    ...(tables.missingNs > 0 && { missingMs: toMs(tables.missingNs) }),
    nodes: tables.nodes.map(({ node, changes, firstNs, lastNs, milestones }) => ({
      node,
      changes,
      firstMs: toMsOrNull(firstNs),
      lastMs: toMs(lastNs),
      phases: milestones.map(toReportPhase),
    })),
  };
}

/**
 * Returns each distinct routing timer value, with the nodes that used it. Values that were replaced before the lab
 * became ready are ignored.
 */
function collectTimers(events: readonly RunEvent[]): ReportConvergence['timers'] {
  const timerEvents = selectEvents(events, 'routing-timers');
  const activeTimers = [...Map.groupBy(timerEvents, ({ node, protocol }) => `${node} ${protocol}`).values()]
    .flatMap((nodeEvents) => nodeEvents.filter((_, i) => (nodeEvents[i + 1]?.t ?? Infinity) > 0))
    .flatMap(({ node, protocol, timers }) => timers.map((timer) => ({ node, protocol, ...timer })));
  const groups = Map.groupBy(activeTimers, ({ protocol, name, valueNs }) => `${protocol} ${name} ${valueNs}`);
  return [...groups.values()].map((group) => {
    const { protocol, name, valueNs } = group[0]!;
    return { protocol, name, valueMs: toMs(valueNs), nodes: unique(group.map(({ node }) => node)) };
  });
}

function toReportPhase({ afterNs, ...rest }: ConvergenceMilestone): ReportPhase {
  return { ...rest, afterMs: toMs(afterNs) };
}

function toMsOrNull(ns: number | null): number | null {
  return ns === null ? null : toMs(ns);
}

import { formatCount, formatList } from '../../base/text/format.ts';
import { formatRange } from './bounded-value.ts';
import { formatMs } from './format-values.ts';
import type {
  Report,
  ReportConvergence,
  ReportConvergenceEvent,
  ReportFlow,
  ReportPhase,
  ReportTables,
} from './report.ts';
import { getProtocolTitle } from '../../model/events/routing-protocols.ts';

/**
 * The label of each convergence phase. A phase is named after the milestone that ends it. All report formats use these
 * labels.
 */
export const STAGE_LABELS: Readonly<Record<ReportPhase['stage'] | 'packet', string>> = {
  detected: 'detected',
  flooded: 'flooded',
  computed: 'computed',
  'in-zebra': 'in zebra',
  'in-fib': 'in the forwarding table',
  packet: 'traffic restored',
};

/** Formats an event, for example 'cut starts at 5 s'. */
export function formatConvergenceEvent({ causes, span }: ReportConvergenceEvent): string {
  const verbs = { failing: 'starts', healing: 'is cleared', action: 'runs' };
  return `${formatList(causes.map(({ step, kind }) => `${step} ${verbs[kind]}`))} at ${formatMs(span.fromMs)}`;
}

export function formatFlowLoss({ loss }: ReportFlow): string {
  if (loss === null) return 'unknown';
  const { count, totalMs, rangeMs, longestMs } = loss;
  if (count === 0 && rangeMs === undefined) return 'none';
  const total = formatMs(totalMs) + formatRange({ value: totalMs, range: rangeMs }, formatMs);
  return count <= 1 ? total : `${total} in ${count} outages, longest ${formatMs(longestMs)}`;
}

export function formatRoutingImpact({ unreachableMs, loopsMs, missingMs }: ReportTables): string {
  if (unreachableMs === null || loopsMs === null) return 'unknown';
  const parts = [
    ...(unreachableMs > 0 ? [formatMs(unreachableMs)] : []),
    ...(loopsMs > 0 ? [`loops ${formatMs(loopsMs)}`] : []),
    ...(missingMs === undefined ? [] : [`prefixes missing ${formatMs(missingMs)}`]),
  ];
  return parts.join(', ') || 'none';
}

export function formatFirstRouteTime({ firstMs }: { readonly firstMs: number | null }): string {
  return firstMs === null ? '-' : formatMs(firstMs);
}

export function formatFullConvergence(
  {
    outcome,
    fullMs,
    fullRangeMs,
    resolutionMs,
  }: Pick<ReportFlow, 'outcome' | 'fullMs' | 'fullRangeMs' | 'resolutionMs'>,
  { isLast }: ReportConvergenceEvent,
): string {
  const value = fullMs ?? 0;
  return {
    converged:
      formatMs(value) + (formatRange({ value, range: fullRangeMs }, formatMs) || ` ± ${formatMs(resolutionMs)}`),
    restored: `at least ${formatMs(fullMs ?? 0)}`,
    unaffected: 'no change seen',
    'no-reroute': 'no reroute',
    'too-early': isLast === true ? 'the run ended too early' : 'the next event came too early',
    unsettled: 'not converged',
    unknown: 'unknown',
  }[outcome];
}

/**
 * Splits a convergence time into phases. Each phase lasts from the previous milestone to its milestone. Any time that
 * remains until `endMs` becomes a final 'packet' phase.
 */
export function getPhaseDurations(
  phases: readonly ReportPhase[],
  endMs: number,
): readonly { readonly stage: keyof typeof STAGE_LABELS; readonly lengthMs: number }[] {
  const lengths = phases.map(({ stage, afterMs }, i) => {
    return { stage, lengthMs: afterMs - (phases[i - 1]?.afterMs ?? 0) };
  });
  const remainingMs = endMs - (phases.at(-1)?.afterMs ?? 0);
  return remainingMs > 0 ? [...lengths, { stage: 'packet', lengthMs: remainingMs }] : lengths;
}

/** Formats phases, for example 'detected 3.5 s, flooded +1 ms, ...'. */
export function formatPhases(phases: readonly ReportPhase[], endMs: number | null): string {
  if (phases.length === 0) return '';
  return getPhaseDurations(phases, endMs ?? 0)
    .map(({ stage, lengthMs }, i) => `${STAGE_LABELS[stage]} ${i > 0 ? '+' : ''}${formatMs(lengthMs)}`)
    .join(', ');
}

/**
 * Returns advice for events whose convergence time could not be measured, because the next event or the end of the run
 * came too early.
 */
function suggestRemedies(events: readonly ReportConvergenceEvent[]): readonly string[] {
  const tooShortEvents = events.filter(({ flows, tables }) =>
    [...flows, ...tables].some(({ outcome }) => outcome === 'too-early'),
  );
  const requirement = 'A convergence time needs 5 s without loss or route changes.';
  return [
    ...(tooShortEvents.some(({ isLast }) => isLast !== true)
      ? [`The next event came too early. ${requirement} Make the step longer, or start the next step later.`]
      : []),
    ...(tooShortEvents.some(({ isLast }) => isLast === true)
      ? [`The run ended too early. ${requirement} Extend "recovery" in the scenario, for example to a fixed 30s.`]
      : []),
  ];
}

/**
 * Returns the notes under the convergence table: advice, the timers of each protocol, and the number of omitted events.
 */
export function getConvergenceNotes({ events, timers, leftOut }: ReportConvergence): readonly string[] {
  const lines = [...Map.groupBy(timers, ({ protocol }) => protocol)].map(([protocol, protocolTimers]) => {
    const nodeCount = new Set(protocolTimers.flatMap(({ nodes }) => nodes)).size;
    const texts = protocolTimers.map(({ name, valueMs, nodes }) => {
      const nodeList = nodes.length > 3 ? formatCount(nodes.length, 'node') : formatList(nodes);
      return `${name} ${formatMs(valueMs)}${nodes.length < nodeCount ? ` (${nodeList})` : ''}`;
    });
    return `${getProtocolTitle(protocol)} timers: ${texts.join(', ')}`;
  });
  const omittedNote = `Not shown: ${formatCount(leftOut, 'event')} with the shortest time until the next event`;
  return [...suggestRemedies(events), ...lines, ...(leftOut === 0 ? [] : [omittedNote])];
}

export const CONVERGENCE_HEADER: readonly string[] = [
  'event',
  'measured by',
  'loss of connectivity',
  'first route',
  'full convergence',
  'phases',
];

/** Returns one row for each combination of an event and a flow or route observer. */
export function getConvergenceRows({ convergence }: Report): readonly (readonly string[])[] {
  return (convergence?.events ?? []).flatMap((event) => {
    const row = (source: ReportFlow | ReportTables, loss: string, phases: readonly ReportPhase[]): string[] => [
      formatConvergenceEvent(event),
      source.name,
      loss,
      formatFirstRouteTime(source),
      formatFullConvergence(source, event),
      formatPhases(phases, 'loss' in source ? source.fullMs : null),
    ];
    return [
      ...event.flows.map((flow) => row(flow, formatFlowLoss(flow), flow.phases)),
      ...event.tables.map((tables) => row(tables, formatRoutingImpact(tables), tables.nodes[0]?.phases ?? [])),
    ];
  });
}

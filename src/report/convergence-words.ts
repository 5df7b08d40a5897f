import { countText, listText } from '../check/words.ts';
import { groupBy } from '../group-by.ts';
import { msText } from './figures.ts';
import type {
  Report,
  ReportConvergence,
  ReportConvergenceEvent,
  ReportFlow,
  ReportPhase,
  ReportTables,
} from './report.ts';

/** Convergence as text, the same in every format. */

export const STAGE_WORDS: Readonly<Record<ReportPhase['stage'] | 'packet', string>> = {
  detected: 'detected',
  flooded: 'flooded',
  computed: 'computed',
  'in-zebra': 'in zebra',
  'in-fib': 'in the forwarding table',
  packet: 'traffic restored',
};

/** 'cut starts at 5 s' */
export function eventText({ causes, span }: ReportConvergenceEvent): string {
  const verbs = { failing: 'starts', healing: 'is cleared', action: 'runs' };
  return `${listText(causes.map(({ step, kind }) => `${step} ${verbs[kind]}`))} at ${msText(span.fromMs)}`;
}

export function lossText({ loss }: ReportFlow): string {
  if (loss === null) return 'unknown';
  if (loss.count <= 1) return loss.count === 0 ? 'none' : msText(loss.totalMs);
  return `${msText(loss.totalMs)} in ${loss.count} outages, longest ${msText(loss.longestMs)}`;
}

export function harmText({ unreachableMs, loopsMs }: ReportTables): string {
  if (unreachableMs === null || loopsMs === null) return 'unknown';
  const parts = [
    ...(unreachableMs > 0 ? [msText(unreachableMs)] : []),
    ...(loopsMs > 0 ? [`loops ${msText(loopsMs)}`] : []),
  ];
  return parts.join(', ') || 'none';
}

export function firstText({ firstMs }: { readonly firstMs: number | null }): string {
  return firstMs === null ? '-' : msText(firstMs);
}

export function fullText(
  { outcome, fullMs, resolutionMs }: ReportFlow | ReportTables,
  { isLast }: ReportConvergenceEvent,
): string {
  return {
    converged: `${msText(fullMs ?? 0)} ± ${msText(resolutionMs)}`,
    restored: `at least ${msText(fullMs ?? 0)}`,
    unaffected: 'no change seen',
    'no-reroute': 'no reroute',
    'too-early': isLast === true ? 'the run ended too early' : 'the next event came too early',
    unsettled: 'not converged',
    unknown: 'unknown',
  }[outcome];
}

/** The milestones up to the end of a convergence, each with how long it took since the one before. */
export function phaseLengths(
  phases: readonly ReportPhase[],
  endMs: number,
): readonly { readonly stage: keyof typeof STAGE_WORDS; readonly lengthMs: number }[] {
  const lengths = phases.map(({ stage, afterMs }, i) => {
    return { stage, lengthMs: afterMs - (phases[i - 1]?.afterMs ?? 0) };
  });
  const restMs = endMs - (phases.at(-1)?.afterMs ?? 0);
  return restMs > 0 ? [...lengths, { stage: 'packet', lengthMs: restMs }] : lengths;
}

/** 'detected 3.5 s, flooded +1 ms, ...' */
export function phasesText(phases: readonly ReportPhase[], endMs: number | null): string {
  if (phases.length === 0) return '';
  return phaseLengths(phases, endMs ?? 0)
    .map(({ stage, lengthMs }, i) => `${STAGE_WORDS[stage]} ${i > 0 ? '+' : ''}${msText(lengthMs)}`)
    .join(', ');
}

/** Says how to get the times that are missing because an observation was too short. */
function remedies(events: readonly ReportConvergenceEvent[]): readonly string[] {
  const cutShort = events.filter(({ flows, tables }) =>
    [...flows, ...tables].some(({ outcome }) => outcome === 'too-early'),
  );
  const need = 'A convergence time needs 5 s without loss or route changes.';
  return [
    ...(cutShort.some(({ isLast }) => isLast !== true)
      ? [
          `The next event came too early. ${need} Make the step longer, or start the next step later.`,
        ]
      : []),
    ...(cutShort.some(({ isLast }) => isLast === true)
      ? [
          `The run ended too early. ${need} Extend "recovery" in the scenario, for example to a fixed 30s.`,
        ]
      : []),
  ];
}

/** Remedies, the timers of each protocol, and the number of omitted events. */
export function convergenceNotes({
  events,
  timers,
  leftOut,
}: ReportConvergence): readonly string[] {
  const lines = [...groupBy(timers, ({ protocol }) => protocol)].map(([protocol, own]) => {
    const all = new Set(own.flatMap(({ nodes }) => nodes)).size;
    const texts = own.map(({ name, valueMs, nodes }) => {
      const who = nodes.length > 3 ? countText(nodes.length, 'node') : listText(nodes);
      return `${name} ${msText(valueMs)}${nodes.length < all ? ` (${who})` : ''}`;
    });
    return `${PROTOCOL_NAMES[protocol] ?? protocol} timers: ${texts.join(', ')}`;
  });
  const rest = `Not shown: ${countText(leftOut, 'event')} with the shortest time until the next event`;
  return [...remedies(events), ...lines, ...(leftOut === 0 ? [] : [rest])];
}

const PROTOCOL_NAMES: Readonly<Partial<Record<string, string>>> = {
  bfd: 'BFD',
  bgp: 'BGP',
  isis: 'IS-IS',
  ospf: 'OSPF',
  ospf6: 'OSPFv3',
};

export const CONVERGENCE_HEAD: readonly string[] = [
  ...['event', 'measured by', 'loss of connectivity'],
  ...['first route', 'full convergence', 'phases'],
];

/** A row for each event and flow or observer of routes. */
export function convergenceRows({ convergence }: Report): readonly (readonly string[])[] {
  return (convergence?.events ?? []).flatMap((event) => {
    const row = (
      of: ReportFlow | ReportTables,
      loss: string,
      phases: readonly ReportPhase[],
    ): string[] => [
      ...[eventText(event), of.name, loss],
      ...[firstText(of), fullText(of, event), phasesText(phases, 'loss' in of ? of.fullMs : null)],
    ];
    return [
      ...event.flows.map((flow) => row(flow, lossText(flow), flow.phases)),
      ...event.tables.map((all) => row(all, harmText(all), all.nodes[0]?.phases ?? [])),
    ];
  });
}

import type { SignalHistories } from '../check/signal-history.ts';
import type { RunTimes } from '../check/run-times.ts';
import type { Span } from '../check/value-intervals.ts';
import { formatCount, formatNs } from '../check/format.ts';
import type { Plan, PlannedStep } from '../plan/plan.ts';
import type { RunEvent } from '../events/events.ts';
import { formatBoundaryLabel } from './step-edge-text.ts';
import { formatFrameOutcome, formatFrame, type FrameTransit } from './frame-transits.ts';
import { formatHistoryValue } from './signal-summary.ts';

const CONTEXT_NS = 2e9;
/** What a person reads; the page and events.ndjson have the rest. */
const MAX_LINES = 40;
/** faults that are named before it */
const MAX_FAULTS = 5;
/** a signal that changes more often than this in the excerpt (one value a packet) says nothing line by line */
const MAX_CHANGES = 6;

/** the same frame again within this is one line */
const REPEAT_WINDOW_NS = 50e6;

interface ExcerptLine {
  readonly t: number;
  /** what goes first when there is too much: 0 never */
  readonly rank: 0 | 1 | 2 | 3;
  /** the signal whose change it is */
  readonly signal?: string;
  readonly text: string;
}

export interface ExcerptSource {
  readonly violation: Span;
  /** the signals that the check reads: always shown */
  readonly signals: readonly string[];
  readonly events: readonly RunEvent[];
  readonly frames: readonly FrameTransit[];
  readonly histories: SignalHistories;
  readonly plan: Plan;
  /** when steps were in force */
  readonly times: RunTimes;
}

/**
 * What happened around a violation, as text: the faults that led to it, which may be long in force; then edges of faults, changes of
 * signals, and the control frames with their fate. Where there is too much, frames of links that no fault touches go first, then other signals than the check's,
 * then those far from the start of the violation.
 */
export function buildExcerpt(source: ExcerptSource): string[] {
  const { violation } = source;
  const fromNs = violation.fromNs - CONTEXT_NS;
  const toNs = Math.min(violation.toNs, violation.fromNs + CONTEXT_NS) + CONTEXT_NS;
  const isInRange = ({ t }: { readonly t: number }): boolean => t >= fromNs && t <= toNs;
  const changes = eventLines(source).filter(isInRange);
  const lines = [
    ...changes.filter((line) => isRelevant(line, changes, source)),
    ...frameLines(source, isInRange),
  ].sort((a, b) => a.t - b.t);
  const kept = limitLines(lines, violation.fromNs);
  const out = kept.map(({ t, text }) => `${formatTime(t)}  ${text}`);
  const mark = kept.findIndex(({ t }) => t >= violation.fromNs);
  out.splice(
    mark === -1 ? out.length : mark,
    0,
    `${formatTime(violation.fromNs)}  ------ the violation begins`,
  );
  const omitted = lines.length - kept.length;
  if (omitted > 0) out.push(`${' '.repeat(13)}(${String(omitted)} more in events.ndjson)`);
  return [...describePrecedingFaults(source), ...out];
}

/** 'cut: black-hole to-r2, active since 5 s (3.6 s earlier)'; where none was in force, the last one that was */
function describePrecedingFaults({
  violation: { fromNs: at },
  plan,
  times,
}: ExcerptSource): readonly string[] {
  const before = plan.steps.flatMap((step) => {
    const span = times.steps.get(step.id)?.active.findLast(({ fromNs }) => fromNs <= at);
    return span === undefined ? [] : [{ step, ...span }];
  });
  const active = before.filter(({ toNs }) => toNs > at);
  const lastEnd = Math.max(...before.map(({ toNs }) => toNs));
  const last = active.length > 0 ? [] : before.filter(({ toNs }) => toNs === lastEnd);
  const lines = [
    ...active.map(({ step, fromNs }) => {
      return `${formatStepSummary(step)}, active since ${formatNs(fromNs)} (${formatNs(at - fromNs)} earlier)`;
    }),
    ...last.map(({ step, fromNs, toNs }) => {
      return `${formatStepSummary(step)}, active from ${formatNs(fromNs)} to ${formatNs(toNs)} (cleared ${formatNs(at - toNs)} earlier)`;
    }),
  ];
  const more = lines.length - MAX_FAULTS;
  return more <= 0
    ? lines
    : [...lines.slice(0, MAX_FAULTS), `and ${formatCount(more, 'more fault')}`];
}

/** The description of a fault without what it does in detail: 'cut: black-hole to-r2' */
export function formatStepSummary({
  id,
  describe: describeEvent,
  describeEach = [describeEvent],
  faults,
}: PlannedStep): string {
  const short = describeEach.map((text, i) => {
    // The ends of a link are kept only for a one-way fault, where they give its direction.
    const name = (text.split(': ')[0] ?? '').replaceAll(/ \([^)→]*\)/gu, '');
    const service = getServiceParam(faults[i]?.params);
    // Without the service, "kill r2" would read as if the whole node was killed.
    return service === undefined ? name : name.replace(' ', () => ` ${service} on `);
  });
  return `${id}: ${short.join(', ')}`;
}

function getServiceParam(params: unknown): string | undefined {
  const hasService = typeof params === 'object' && params !== null && 'service' in params;
  return hasService && typeof params.service === 'string' ? params.service : undefined;
}

function formatTime(t: number): string {
  return `${(t / 1e9).toFixed(3).padStart(9)} s`;
}

function eventLines(source: ExcerptSource): readonly ExcerptLine[] {
  const last = new Map<string, string>();
  const actions = new Set(
    source.plan.steps.filter(({ act }) => act !== undefined).map(({ id }) => id),
  );
  return source.events.flatMap((event): ExcerptLine[] => {
    if (event.type === 'signal') return signalLines(event, last, source);
    const text = describeEvent(event, actions);
    return text === undefined ? [] : [{ t: event.t, rank: 0, text }];
  });
}

function signalLines(
  event: RunEvent & { readonly type: 'signal' },
  last: Map<string, string>,
  { histories, signals }: ExcerptSource,
): ExcerptLine[] {
  const { signal } = event;
  const value = formatHistoryValue(event.value, histories.get(signal));
  const before = last.get(signal);
  // A change that is too small to show would read "0 ms -> 0 ms".
  if (value === before) return [];
  last.set(signal, value);
  const text = `signal ${signal}: ${before === undefined ? '' : `${before} -> `}${value}`;
  return [{ t: event.since ?? event.t, rank: signals.includes(signal) ? 0 : 2, signal, text }];
}

function describeEvent(event: RunEvent, actions: ReadonlySet<string>): string | undefined {
  switch (event.type) {
    case 'edge':
      return `${actions.has(event.step) ? 'action' : 'fault '} ${event.step} ${formatBoundaryLabel(event)}`;
    case 'service-exited':
      return `exit   ${event.service} on ${event.node} (${event.signal ?? String(event.code)})`;
    case 'gap':
      return `gap    ${formatCount(event.lost, 'record')} from ${event.source} lost`;
    case 'phase':
      return `phase  ${event.phase}`;
    default:
      return undefined;
  }
}

function frameLines(
  { frames, plan }: ExcerptSource,
  isInRange: (at: { readonly t: number }) => boolean,
): readonly ExcerptLine[] {
  const faulted = new Set(
    plan.steps.flatMap((step) =>
      step.faults.flatMap((fault) => fault.target.directions.map(({ link }) => link)),
    ),
  );
  const lines: (ExcerptLine & { times: number })[] = [];
  const last = new Map<string, ExcerptLine & { times: number }>();
  for (const frame of frames.filter(isInRange)) {
    const outcome = formatFrameOutcome(frame);
    const text = `packet ${formatFrame(frame, plan.topology)}`;
    const key = `${text} ${outcome.split(' ')[0] ?? ''}`;
    const before = last.get(key);
    if (before !== undefined && frame.t - before.t < REPEAT_WINDOW_NS) {
      before.times += 1;
      continue;
    }
    const rank = faulted.has(frame.link) ? 1 : 3;
    const end = outcome === '' ? '' : `  ${outcome.replace('lost', 'LOST')}`;
    const line: ExcerptLine & { times: number } = { t: frame.t, rank, times: 1, text: text + end };
    lines.push(line);
    last.set(key, line);
  }
  return lines.map(({ times, text, ...line }) => ({
    ...line,
    text: times === 1 ? text : `${text}, ${String(times)} times`,
  }));
}

/** What the check reads; else states, and conditions that are not one value a packet. */
function isRelevant(
  line: ExcerptLine,
  all: readonly ExcerptLine[],
  source: ExcerptSource,
): boolean {
  const { signal } = line;
  if (signal === undefined || source.signals.includes(signal)) return true;
  const type = source.histories.get(signal)?.declared?.valueType;
  if (type !== 'boolean' && type !== 'state' && type !== 'count') return false;
  return all.filter((other) => other.signal === signal).length <= MAX_CHANGES;
}

function limitLines(lines: readonly ExcerptLine[], startNs: number): readonly ExcerptLine[] {
  if (lines.length <= MAX_LINES) return lines;
  const distance = (line: ExcerptLine): number => Math.abs(line.t - startNs);
  const ranked = [...lines].sort((a, b) => a.rank - b.rank || distance(a) - distance(b));
  const kept = new Set(ranked.slice(0, MAX_LINES));
  return lines.filter((line) => kept.has(line));
}

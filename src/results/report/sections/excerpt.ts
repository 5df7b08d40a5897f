import { summarizeFault } from '../../../experiment/plan/describe/describe-fault.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import { maxOf } from '../../../base/collections/lists.ts';
import type { SignalLog } from '../../check/bounds/signal-log.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { formatCount, formatNs } from '../../../base/text/format.ts';
import type { Plan, PlannedStep } from '../../../experiment/plan/plan.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { ReportCheck } from '../report.ts';
import { findFaultedLinks, formatFrameOutcome, formatFrame, type FrameTransit } from './frame-transits.ts';
import { withSamplePeriod } from './sample-times.ts';
import { listShownEvents } from './shown-events.ts';
import { formatHistoryValue } from './signal-summary.ts';
import type { StepBoundaryEvent } from '../../../model/events/step-events.ts';

const BOUNDARY_LABELS: Readonly<Record<StepBoundaryEvent['edge'], string>> = {
  start: 'starts',
  on: 'is active',
  off: 'is cleared',
  end: 'ends',
  row: 'row',
};

/** Returns, for example, 'is active' or 'row 3'. */
function formatBoundaryLabel({ edge, row }: StepBoundaryEvent): string {
  return row === undefined ? BOUNDARY_LABELS[edge] : `${BOUNDARY_LABELS[edge]} ${row}`;
}

/** The time that the excerpt covers before and after the violation. */
const CONTEXT_NS = 2e9;
/** Keeps the excerpt readable. The HTML report and events.ndjson have the other lines. */
const MAX_LINES = 40;
/** The number of faults that are listed above the excerpt. */
const MAX_FAULTS = 5;
/** A signal that changes more often than this within the excerpt is omitted as noise, unless the check reads it. */
const MAX_CHANGES_PER_SIGNAL = 6;

/** Identical frames within this time are merged into one line. */
const REPEAT_WINDOW_NS = 50e6;

interface ExcerptLine {
  readonly t: number;
  /** If the excerpt is too long, lines with a higher value are dropped first. */
  readonly dropPriority: 0 | 1 | 2 | 3;
  /** The signal that changed. */
  readonly signal?: string;
  readonly isLost?: boolean;
  readonly text: string;
}

export interface ExcerptSource {
  readonly violation: TimeSpan;
  /** The signals that the check reads. They are always shown. */
  readonly signals: readonly string[];
  readonly events: readonly RunEvent[];
  readonly frames: readonly FrameTransit[];
  readonly plan: Plan;
  readonly log: SignalLog;
}

/**
 * Describes the events around a violation as text. It first lists the preceding faults, which may have started long
 * before. It then lists step boundaries, signal changes, and control frames with their outcomes.
 * If there are too many lines, it first drops frames on links without faults, then signals that the check does not
 * read, then the lines farthest from the start of the violation.
 */
export function buildExcerpt(source: ExcerptSource): Pick<ReportCheck, 'excerpt' | 'excerptMarks'> {
  const { violation } = source;
  const fromNs = violation.fromNs - CONTEXT_NS;
  const toNs = Math.min(violation.toNs, violation.fromNs + CONTEXT_NS) + CONTEXT_NS;
  const isInRange = ({ t }: { readonly t: number }): boolean => t >= fromNs && t <= toNs;
  const changes = buildEventLines(source).filter(isInRange);
  const lines = [
    ...changes.filter((line) => isRelevant(line, changes, source)),
    ...buildFrameLines(source, isInRange),
  ].sort((a, b) => a.t - b.t);
  const keptLines = limitLines(lines, violation.fromNs);
  const marker: ExcerptLine = { t: violation.fromNs, dropPriority: 0, text: '------ the violation begins' };
  const shown = [marker, ...keptLines].sort((a, b) => a.t - b.t);
  const faults = describePrecedingFaults(source);
  const omittedCount = lines.length - keptLines.length;
  return {
    excerpt: [
      ...faults,
      ...shown.map(({ t, text }) => `${formatTime(t)}  ${text}`),
      ...(omittedCount > 0 ? [`${' '.repeat(13)}(${omittedCount} more in events.ndjson)`] : []),
    ],
    excerptMarks: {
      violation: faults.length + shown.indexOf(marker),
      lost: shown.flatMap(({ isLost }, i) => (isLost === true ? faults.length + i : [])),
    },
  };
}

/**
 * Describes the faults that were active when the violation began. If none was active, describes the fault that was
 * cleared last. Example: 'cut: black-hole to-r2, active since 5 s (3.6 s earlier)'.
 */
function describePrecedingFaults({ violation, plan, log: { times } }: ExcerptSource): readonly string[] {
  const violationNs = violation.fromNs;
  const startedFaults = plan.steps.flatMap((step) => {
    const span = times.steps.get(step.id)?.active.findLast(({ fromNs }) => fromNs <= violationNs);
    if (span === undefined) return [];
    // chaos clears a kept fault after the last observation, so the fault is still active for a check at `run.end`.
    const isKeptToEnd = step.keep === true && span.toNs >= times.endNs;
    return [{ step, fromNs: span.fromNs, toNs: isKeptToEnd ? Infinity : span.toNs }];
  });
  const active = startedFaults.filter(({ toNs }) => toNs > violationNs);
  const lastEndNs = maxOf(startedFaults.map(({ toNs }) => toNs));
  const shown = active.length > 0 ? active : startedFaults.filter(({ toNs }) => toNs === lastEndNs);
  const lines = shown.map(({ step, fromNs, toNs }) => {
    const period =
      toNs > violationNs
        ? `since ${formatNs(fromNs)} (${formatNs(violationNs - fromNs)} earlier)`
        : `from ${formatNs(fromNs)} to ${formatNs(toNs)} (cleared ${formatNs(violationNs - toNs)} earlier)`;
    return `${formatStepSummary(step, plan.topology)}, active ${period}`;
  });
  const omittedCount = lines.length - MAX_FAULTS;
  return omittedCount <= 0 ? lines : [...lines.slice(0, MAX_FAULTS), `and ${formatCount(omittedCount, 'more fault')}`];
}

/** Returns a short description of a step's faults, without their parameters: 'cut: black-hole to-r2'. */
export function formatStepSummary({ id, faults, act }: PlannedStep, topology: Topology): string {
  if (act !== undefined) return `${id}: command on ${act.node}`;
  return `${id}: ${faults.map((fault) => summarizeFault(fault, topology, faultKinds)).join(', ')}`;
}

function formatTime(t: number): string {
  return `${(t / 1e9).toFixed(3).padStart(9)} s`;
}

function buildEventLines(source: ExcerptSource): readonly ExcerptLine[] {
  const lastValueBySignal = new Map<string, string>();
  const actions = new Set(source.plan.steps.filter(({ act }) => act !== undefined).map(({ id }) => id));
  return listShownEvents(source.events, source.log).flatMap((event): ExcerptLine[] => {
    if (event.type === 'signal') return buildSignalLines(event, lastValueBySignal, source);
    const text = describeEvent(event, actions);
    return text === undefined ? [] : [{ t: event.t, dropPriority: 0, text }];
  });
}

function buildSignalLines(
  event: RunEvent & { readonly type: 'signal' },
  lastValueBySignal: Map<string, string>,
  { log, signals }: ExcerptSource,
): ExcerptLine[] {
  const { signal } = event;
  const value = formatHistoryValue(event.value, log.histories.get(signal));
  const previousValue = lastValueBySignal.get(signal);
  // A change that is too small to show would read "0 ms -> 0 ms".
  if (value === previousValue) return [];
  lastValueBySignal.set(signal, value);
  const t = event.since ?? event.t;
  const change = `signal ${signal}: ${previousValue === undefined ? '' : `${previousValue} -> `}${value}`;
  const text = withSamplePeriod(change, signal, t, log);
  return [{ t, dropPriority: signals.includes(signal) ? 0 : 2, signal, text }];
}

function describeEvent(event: RunEvent, actions: ReadonlySet<string>): string | undefined {
  switch (event.type) {
    case 'edge':
      return `${actions.has(event.step) ? 'action' : 'fault '} ${event.step} ${formatBoundaryLabel(event)}`;
    case 'service-exited':
      return `exit   ${event.service} on ${event.node} (${event.signal ?? String(event.code)})`;
    case 'service-restarted':
      return `start  ${event.service} on ${event.node} (restart ${event.count})`;
    case 'gap':
      return `gap    ${formatCount(event.lost, 'record')} from ${event.source} lost`;
    case 'phase':
      return `phase  ${event.phase}`;
    default:
      return undefined;
  }
}

function buildFrameLines(
  { frames, plan }: ExcerptSource,
  isInRange: (at: { readonly t: number }) => boolean,
): readonly ExcerptLine[] {
  const faultedLinks = findFaultedLinks(plan);
  const lines: (ExcerptLine & { count: number })[] = [];
  const lastLineByKey = new Map<string, (typeof lines)[number]>();
  for (const frame of frames.filter(isInRange)) {
    const isLost = frame.deliveredNs === 'never';
    const text = `packet ${formatFrame(frame, plan.topology)}`;
    const key = `${text} ${typeof frame.deliveredNs === 'number' ? 'delivered' : frame.deliveredNs}`;
    const previousLine = lastLineByKey.get(key);
    if (previousLine !== undefined && frame.t - previousLine.t < REPEAT_WINDOW_NS) {
      previousLine.count += 1;
      continue;
    }
    const line: (typeof lines)[number] = {
      t: frame.t,
      dropPriority: faultedLinks.has(frame.link) ? 1 : 3,
      count: 1,
      isLost,
      text: `${text}  ${isLost ? 'LOST' : formatFrameOutcome(frame)}`,
    };
    lines.push(line);
    lastLineByKey.set(key, line);
  }
  return lines.map(({ count, text, ...line }) => ({ ...line, text: count === 1 ? text : `${text}, ${count} times` }));
}

/**
 * Returns true if a line belongs in the excerpt. A signal change belongs there if the check reads the signal, or if the
 * signal is a state, count or boolean that changes rarely.
 */
function isRelevant(line: ExcerptLine, all: readonly ExcerptLine[], source: ExcerptSource): boolean {
  const { signal } = line;
  if (signal === undefined || source.signals.includes(signal)) return true;
  const type = source.log.histories.get(signal)?.declared?.valueType;
  if (type !== 'boolean' && type !== 'state' && type !== 'count') return false;
  return all.filter((other) => other.signal === signal).length <= MAX_CHANGES_PER_SIGNAL;
}

function limitLines(lines: readonly ExcerptLine[], startNs: number): readonly ExcerptLine[] {
  if (lines.length <= MAX_LINES) return lines;
  const distance = (line: ExcerptLine): number => Math.abs(line.t - startNs);
  const ranked = lines.toSorted((a, b) => a.dropPriority - b.dropPriority || distance(a) - distance(b));
  const kept = new Set(ranked.slice(0, MAX_LINES));
  return lines.filter((line) => kept.has(line));
}

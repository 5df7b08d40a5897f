import { truncate } from '../../base/text/cut-at-word.ts';
import { maxOf } from '../../base/collections/lists.ts';
import { appendTo } from '../../base/collections/maps.ts';
import { uniteSpans } from '../check/time-spans.ts';
import type { Report, ReportSpan } from './report.ts';

/** A chart row, which may have several bars. */
interface GanttRow {
  readonly name: string;
  readonly spans: readonly ReportSpan[];
  readonly style: 'active' | 'crit' | 'done';
}

/**
 * Size limits for the chart: rows, bars per row, and characters per label. Mermaid accepts at most 50,000 characters in
 * total.
 */
const LIMITS = { rows: 24, bars: 20, characters: 40 } as const;

/** The minimum width of a bar, as a fraction of the run's duration. A narrower bar would be invisible. */
const MIN_BAR_FRACTION = 1 / 400;

/**
 * Describes the active steps and the check violations as a Mermaid Gantt chart, which GitHub and GitLab display. A run
 * without steps has no lines. Each row is a section, so its name appears next to its bars, and the bars have no text.
 */
export function listGanttLines({ run, faults, checks }: Report): readonly string[] {
  const steps = new Map<string, ReportSpan[]>();
  for (const { step, startMs, endMs } of faults) {
    if (startMs !== null) appendTo(steps, step, { fromMs: startMs, toMs: endMs ?? run.durationMs });
  }
  if (steps.size === 0) return [];
  const rows: readonly GanttRow[] = [
    ...[...steps].map(([name, spans]): GanttRow => ({ name, spans, style: 'active' })),
    ...checks
      .filter(({ violations }) => violations.length > 0)
      .map(({ name, violations, outcome }): GanttRow => {
        return { name, spans: violations, style: outcome === 'fail' ? 'crit' : 'done' };
      }),
  ];
  const shownRows = rows.slice(0, LIMITS.rows);
  const labelLength = maxOf(shownRows.map(({ name }) => Math.min(name.length, LIMITS.characters)));
  return [
    '---',
    'displayMode: compact',
    'config:',
    '  gantt:',
    `    leftPadding: ${24 + 7 * labelLength}`,
    '---',
    'gantt',
    '  dateFormat YYYY-MM-DD HH:mm:ss.SSS',
    `  axisFormat ${run.durationMs < 3600e3 ? '%M:%S' : '%H:%M:%S'}`,
    ...shownRows.flatMap((row) => renderRowLines(row, run.durationMs)),
  ];
}

function renderRowLines({ name, spans, style }: GanttRow, durationMs: number): readonly string[] {
  const minMs = Math.max(durationMs * MIN_BAR_FRACTION, 1);
  const widened = spans.map(({ fromMs, toMs }) => ({
    fromNs: fromMs * 1e6,
    toNs: Math.max(toMs, fromMs + minMs) * 1e6,
  }));
  return [
    `  section ${escapeLabel(name)}`,
    // A step may have several faults on several links.
    ...uniteSpans(widened)
      .slice(0, LIMITS.bars)
      .map(({ fromNs, toNs }) => `  \u200b :${style}, ${formatTimestamp(fromNs)}, ${formatTimestamp(toNs)}`),
  ];
}

/**
 * Mermaid cannot quote a section name. Characters with a special meaning in Mermaid are therefore replaced with
 * characters that look similar.
 */
const LOOKALIKE_CHARACTERS: Readonly<Record<string, string>> = {
  ':': '∶',
  ';': ',',
  '#': '♯',
  '<': '‹',
  '>': '›',
  '"': '”',
  '`': '‘',
  '{': '(',
  '}': ')',
  '\\': '∖',
  '%%': '%',
};

function escapeLabel(name: string): string {
  const text = name
    .replaceAll(/\s+/gu, ' ')
    .replaceAll(/%%+|[:;#<>"`{}\\]/gu, (found) => LOOKALIKE_CHARACTERS[found.slice(0, 2)] ?? '');
  return truncate(text, LIMITS.characters);
}

/** Uses a date without a daylight saving change, because Mermaid parses and shows local time. */
function formatTimestamp(ns: number): string {
  const isoTime = new Date(Date.UTC(2001, 0, 1) + ns / 1e6).toISOString();
  return isoTime.slice(0, 23).replace('T', ' ');
}

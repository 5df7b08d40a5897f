import { formatDecimal } from '../../../../../base/text/format.ts';
import type { ReportSpan } from '../../../report.ts';
import { clamp } from './scale.ts';

/** The view that a URL fragment describes. A null `atMs` means no cursor, and a null `span` means the whole run. */
export interface TimelineView {
  readonly atMs: number | null;
  readonly span: ReportSpan | null;
  /** The `data-row` attribute of the selected timeline row, such as 'lane ping.ok'. */
  readonly row?: string | undefined;
}

const MS_PER_UNIT = { ms: 1, s: 1e3, m: 60e3, min: 60e3, h: 3600e3 } as const;
const TIME_PATTERN = /^(-?\d+(?:\.\d+)?)(ms|s|min|m|h)?$/u;

/** Returns a fragment such as '#t=41.2s&from=30s&to=50s', or '' for the default view. */
export function formatViewFragment({ atMs, span, row }: TimelineView): string {
  const parts = [
    ...(atMs === null ? [] : [`t=${formatFragmentTime(atMs, 6)}`]),
    ...(span === null ? [] : [`from=${formatFragmentTime(span.fromMs, 3)}`, `to=${formatFragmentTime(span.toMs, 3)}`]),
    ...(atMs === null || row === undefined ? [] : [new URLSearchParams({ row }).toString()]),
  ];
  return parts.length === 0 ? '' : `#${parts.join('&')}`;
}

/**
 * Parses a URL fragment. Returns undefined if it does not describe a timeline view. Returns 'wrong' if its times are
 * invalid or outside this run.
 */
export function parseViewFragment(hash: string, runSpan: ReportSpan): TimelineView | 'wrong' | undefined {
  const params = new URLSearchParams(hash.replace(/^#/u, ''));
  const [at, from, to] = [params.get('t'), params.get('from'), params.get('to')];
  if (at === null && from === null && to === null) return undefined;
  const atMs = at === null ? null : parseTimeMs(at, runSpan);
  const fromMs = from === null ? runSpan.fromMs : parseTimeMs(from, runSpan);
  const toMs = to === null ? runSpan.toMs : parseTimeMs(to, runSpan);
  if (atMs === undefined || fromMs === undefined || toMs === undefined) return 'wrong';
  if (fromMs >= toMs) return 'wrong';
  const row = params.get('row');
  return { atMs, span: from === null && to === null ? null : { fromMs, toMs }, ...(row !== null && { row }) };
}

/** Times in a URL are rounded, so they may be slightly outside the run. */
const ROUNDING_TOLERANCE_MS = 1;

function parseTimeMs(text: string, { fromMs, toMs }: ReportSpan): number | undefined {
  const [, digits, unit = 's'] = TIME_PATTERN.exec(text.trim()) ?? [];
  if (digits === undefined) return undefined;
  const ms = Number(digits) * MS_PER_UNIT[unit as keyof typeof MS_PER_UNIT];
  if (ms < fromMs - ROUNDING_TOLERANCE_MS || ms > toMs + ROUNDING_TOLERANCE_MS) return undefined;
  return clamp(ms, fromMs, toMs);
}

function formatFragmentTime(ms: number, decimals: number): string {
  return `${formatDecimal(ms / 1e3, decimals)}s`;
}

import { formatMeasure, toSentence } from '../../../base/text/format.ts';
import type { DashboardCellState } from '../board.ts';
import type { PackedCheck } from '../packed-history.ts';
import { dashboard } from './data.ts';

export const STATE_LABELS: Readonly<Record<DashboardCellState, string>> = {
  fail: 'Fail',
  'not-clean': 'Cleanup failed',
  'not-repeatable': 'Not repeatable',
  'not-run': 'Could not run',
  unfinished: 'Unfinished',
  inconclusive: 'Inconclusive',
  incomplete: 'Batch not finished',
  pass: 'Pass',
};

export function formatMeasureValue(value: number | undefined, unit: string): string {
  return formatMeasure({ value: value ?? null, unit });
}

/** Returns the sentences of each finding. A date that repeats the first one is left out. */
export function formatFindings({ name, state, isGate, findings }: PackedCheck): readonly string[] {
  // The findings of a failed gate already name the results that got worse.
  const subject = state === 'fail' ? (isGate ? '' : `Failed: "${name}": `) : `"${name}": `;
  return findings.map(({ text, since }, i) => {
    const hasDate = since !== undefined && (i === 0 || since !== findings[0]?.since);
    const date = hasDate ? ` First seen on ${formatShortDateTime(Date.parse(since))}.` : '';
    return toSentence((i === 0 ? subject : '') + text) + date;
  });
}

const DAY_FORMAT = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });
const DATE_TIME_FORMAT = new Intl.DateTimeFormat('en-GB', {
  weekday: 'long',
  day: 'numeric',
  month: 'long',
  year: 'numeric',
  hour: '2-digit',
  minute: '2-digit',
});
const SHORT_DATE_TIME_FORMAT = new Intl.DateTimeFormat('en-GB', {
  day: 'numeric',
  month: 'short',
  hour: '2-digit',
  minute: '2-digit',
});

/** Returns, for example, '21 Dec', in the reader's time zone. */
export function formatBatchDay(batch: number): string {
  return formatDate(DAY_FORMAT, dashboard.value.batches[batch]);
}

/** Returns the day of a batch. The time is added if a neighboring batch is on the same day. */
export function formatBatchName(batch: number): string {
  const { batches } = dashboard.value;
  const day = formatBatchDay(batch);
  const isSameDayAsNeighbor = [batch - 1, batch + 1].some((other) => other in batches && formatBatchDay(other) === day);
  return isSameDayAsNeighbor ? formatDate(SHORT_DATE_TIME_FORMAT, batches[batch]) : day;
}

/** Returns, for example, 'Monday, 21 December 2026 at 02:00'. */
export function formatBatchDateTime(batch: number): string {
  return formatDate(DATE_TIME_FORMAT, dashboard.value.batches[batch]);
}

/** Returns, for example, '21 Dec, 02:14'. */
export function formatShortDateTime(ms: number): string {
  return formatDate(SHORT_DATE_TIME_FORMAT, ms);
}

/** Tolerates an invalid date, so that a hand-edited file does not break the page. */
function formatDate(format: Intl.DateTimeFormat, time: string | number | undefined): string {
  const date = new Date(time ?? NaN);
  return Number.isNaN(date.getTime()) ? 'unknown date' : format.format(date);
}

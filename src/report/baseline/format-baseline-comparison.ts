import type { CompareRelation } from '../../scenario/schema/schema-compare.ts';
import type { BatchCheck } from '../batch/batch-checks.ts';
import { alignColumns } from '../columns.ts';
import { formatMeasure } from '../format-values.ts';
import { escapeParagraph, renderMarkdownTable, type MarkdownBlock } from '../markdown.ts';
import { toPrintableLine } from '../paint.ts';
import type { BaselineCheck, BaselineComparison, BaselineDifference, BaselineSample } from './baseline-comparison.ts';

const RELATION_LABELS: Readonly<Record<CompareRelation, string>> = {
  lower: 'lower than',
  higher: 'higher than',
  same: 'the same as',
  'not-higher': 'not higher than',
  'not-lower': 'not lower than',
};

const RESULT_LABELS: Readonly<Record<BaselineDifference['result'], string>> = {
  lower: 'lower',
  higher: 'higher',
  'no-clear-difference': 'no clear difference',
  'too-few-runs': 'too few runs',
  'missing-values': 'missing values',
};

/** Returns, for example, 'outage is lower than the baseline with variant=fast, loss=30%'. */
function formatCheckName({ parameter }: BaselineComparison, check: BaselineCheck): string {
  const { measure, is, of, cell, tolerance } = check;
  const suffix = tolerance === null ? '' : ` (tolerance ${tolerance.text})`;
  return `${measure} is ${RELATION_LABELS[is]} the baseline with ${[`${parameter}=${of}`, ...cell].join(', ')}${suffix}`;
}

/** Formats a difference with its sign. A difference of two percentages is in percentage points. */
export function formatDifference(value: number, unit: string): string {
  const text = formatMeasure({ value, unit });
  return value > 0 ? `+${text}` : text;
}

export function formatInterval({ interval, unit }: Pick<BaselineDifference, 'interval' | 'unit'>): string {
  return interval === null ? '-' : interval.map((value) => formatDifference(value, unit)).join(' to ');
}

function formatSample({ mean, runs, usableRuns }: BaselineSample, unit: string): string {
  const count = usableRuns === runs ? `n = ${runs}` : `n = ${usableRuns} of ${runs}`;
  return `${formatMeasure({ value: mean, unit })} (${count})`;
}

function formatTitle({ scenario, parameter, baseline }: BaselineComparison): string {
  return `${scenario}: comparison with the baseline ${parameter}=${baseline}`;
}

function buildTable({ parameter, differences }: BaselineComparison): { head: string[]; rows: string[][] } {
  const cellHead = differences.some(({ cell }) => cell.length > 0) ? 'parameters' : '';
  return {
    head: [cellHead, 'measure', parameter, 'mean', 'baseline', 'difference', '95 % confidence interval', 'result'],
    rows: differences.map((row) => [
      row.cell.join(', '),
      row.measure,
      row.of,
      formatSample(row.compared, row.unit),
      formatSample(row.baseline, row.unit),
      row.difference === null ? '-' : formatDifference(row.difference, row.unit),
      formatInterval(row),
      RESULT_LABELS[row.result],
    ]),
  };
}

export function toBatchChecks(comparison: BaselineComparison): readonly BatchCheck[] {
  const { scenario, file, checks } = comparison;
  return checks.map((check) => {
    const { outcome, reason } = check;
    return { kind: 'compare', scenario, file, name: formatCheckName(comparison, check), outcome, reason };
  });
}

/** Formats a table of the differences. Returns '' if there are none. */
export function renderComparisonText(comparison: BaselineComparison): string {
  const { head, rows } = buildTable(comparison);
  const lines = rows.length === 0 ? [] : [formatTitle(comparison), ...alignColumns([head, ...rows])];
  return lines.map((line) => toPrintableLine(line).trimEnd()).join('\n');
}

export function renderComparisonBlocks(comparison: BaselineComparison): readonly MarkdownBlock[] {
  const { head, rows } = buildTable(comparison);
  if (rows.length === 0) return [];
  return [{ text: escapeParagraph(formatTitle(comparison)) }, { text: renderMarkdownTable(head, rows), head: 2 }];
}

import { formatCount } from '../../check/format.ts';
import type { CompareRelation } from '../../scenario/schema-compare.ts';
import { alignColumns } from '../columns.ts';
import { formatMeasure, OUTCOME_LABELS } from '../format-values.ts';
import { escapeParagraph, renderMarkdownTable, type MarkdownBlock } from '../markdown.ts';
import { toPrintableLine } from '../paint.ts';
import { OUTCOME_ICONS } from '../summary-markdown.ts';
import {
  listComparisonProblems,
  type BaselineCheck,
  type BaselineComparison,
  type BaselineDifference,
  type BaselineSample,
} from './baseline-comparison.ts';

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
export function formatCheckName({ parameter }: BaselineComparison, check: BaselineCheck): string {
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

/** Formats a table of the differences, and one line for each check. Returns '' if there is neither. */
export function renderComparisonText(comparison: BaselineComparison): string {
  const { head, rows } = buildTable(comparison);
  const table = rows.length === 0 ? [] : [formatTitle(comparison), ...alignColumns([head, ...rows])];
  const checks = comparison.checks.map((check) => {
    const label = check.outcome === 'skipped' ? 'SKIPPED' : OUTCOME_LABELS[check.outcome].toUpperCase();
    return `${label}  ${comparison.scenario}  "${formatCheckName(comparison, check)}": ${check.reason}`;
  });
  return [table, checks]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map((line) => toPrintableLine(line).trimEnd()).join('\n'))
    .join('\n\n');
}

export function renderComparisonBlocks(comparison: BaselineComparison): readonly MarkdownBlock[] {
  const { head, rows } = buildTable(comparison);
  if (rows.length + comparison.checks.length === 0) return [];
  // A long table is cut from its end, so the checks that did not pass come first.
  const isQuiet = ({ outcome }: BaselineCheck): number => Number(outcome === 'pass' || outcome === 'skipped');
  const checks = comparison.checks
    .toSorted((a, b) => isQuiet(a) - isQuiet(b))
    .map((check) => [
      check.outcome === 'skipped' ? '⏭️' : OUTCOME_ICONS[check.outcome],
      formatCheckName(comparison, check),
      check.reason,
    ]);
  return [
    { text: escapeParagraph(formatTitle(comparison)) },
    { text: renderMarkdownTable(['', 'check', 'result'], checks), head: 2 },
    { text: renderMarkdownTable(head, rows), head: 2 },
  ];
}

/** Returns, for example, '1 comparison failed', or '' if no check failed or is inconclusive. */
export function summarizeComparisonProblems(comparisons: readonly BaselineComparison[]): string {
  const problems = listComparisonProblems(comparisons);
  const failedCount = problems.filter((outcome) => outcome === 'fail').length;
  if (failedCount > 0) return `${formatCount(failedCount, 'comparison')} failed`;
  if (problems.length === 0) return '';
  return `${formatCount(problems.length, 'comparison')} ${problems.length === 1 ? 'is' : 'are'} inconclusive`;
}

import type { CompareRelation } from '../../../input/scenario/schema/schema-compare.ts';
import type { BatchCheck } from '../batch/batch-checks.ts';
import { formatBoundedValue } from '../bounded-value.ts';
import type { BaselineCheck, BaselineComparison, BaselineDifference, BaselineSample } from './baseline-comparison.ts';
import { group, paragraph, table, type Block } from '../document/document.ts';
import { formatMeasure } from '../../../base/text/format.ts';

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

function formatSample({ mean, range, runs, usableRuns, withBounds }: BaselineSample, unit: string): string {
  const n = withBounds?.runs ?? usableRuns;
  const bounded = withBounds?.mean ?? (mean === null ? undefined : { value: mean, range });
  const value = bounded === undefined ? '-' : formatBoundedValue(bounded, unit);
  return `${value} (n = ${n === runs ? n : `${n} of ${runs}`})`;
}

export function describeBaselineComparison({ scenario, parameter, baseline, differences }: BaselineComparison): Block {
  const title = `${scenario}: comparison with the baseline ${parameter}=${baseline}`;
  const columns = [
    'parameters',
    'measure',
    parameter,
    'mean',
    'baseline',
    'difference',
    '95 % confidence interval',
    'result',
  ];
  const rows = differences.map((row) => [
    row.cell.join(', '),
    row.measure,
    row.of,
    formatSample(row.compared, row.unit),
    formatSample(row.baseline, row.unit),
    row.difference === null ? '-' : formatDifference(row.difference, row.unit),
    formatInterval(row),
    RESULT_LABELS[row.result],
  ]);
  return group(rows.length === 0 ? [] : [paragraph(title), table(title, columns, rows)]);
}

export function toBatchChecks(comparison: BaselineComparison): readonly BatchCheck[] {
  const { scenario, file, checks } = comparison;
  return checks.map((check) => {
    const { outcome, reason } = check;
    return { kind: 'compare', scenario, file, name: formatCheckName(comparison, check), outcome, reason };
  });
}

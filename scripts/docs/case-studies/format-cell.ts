import assert from 'node:assert/strict';
import { mean } from 'simple-statistics';
import { computeMeanInterval } from '../../../src/results/report/curves/confidence-intervals.ts';
import { isLowerBound } from '../../../src/results/report/bounded-value.ts';
import type { Report, ReportMeasure } from '../../../src/results/report/report.ts';
import { median } from '../../../bench/benchmark.ts';
import type { Cell } from './page.ts';

/** Summarizes a measure over all runs of the cell. It never leaves out a run: it throws, or says that values are unknown. */
export function formatCell(cell: Cell, reports: readonly Report[]): string {
  const measures = cell.runs.map((run) => findMeasure(cell.measure, run, reports));
  const ofAll = `of ${measures.length} runs`;
  const unknownCount = measures.filter(({ value }) => value === null).length;
  if (unknownCount > 0) return `no value in ${unknownCount} ${ofAll}`;
  const partial = measures.filter(({ status }) => status !== 'exact');
  const isAtLeast = partial.length > 0 && partial.every(isLowerBound);
  const caveat = partial.length > 0 && !isAtLeast ? `, partly observed in ${partial.length} ${ofAll}` : '';

  const values = measures.map(({ value }) => {
    assert(typeof value === 'number', `the measure ${cell.measure} is not a number`);
    return value;
  });
  const { unit } = measures[0]!;
  const isLong = unit === 'ms' && Math.max(...values) >= 1000;
  const scaled = isLong ? values.map((value) => value / 1000) : values;
  return `${isAtLeast ? '≥ ' : ''}${summarize(scaled, isLong ? 's' : unit, cell.isMean)}${caveat}`;
}

function findMeasure(name: string, { params, seed }: Cell['runs'][number], reports: readonly Report[]): ReportMeasure {
  const variant = Object.entries(params).map((entry) => entry.join('='));
  const label = `the run with ${[...variant, `seed ${seed}`].join(', ')}`;
  const report = reports.find(({ run }) => run.seed === seed && variant.every((word) => run.variant.includes(word)));
  assert(report !== undefined, `${label} is missing`);
  assert(['pass', 'fail'].includes(report.verdict.outcome), `${label} is ${report.verdict.outcome}`);
  const measure = report.measures.find((other) => other.name === name);
  assert(measure !== undefined, `${label} has no measure ${name}`);
  return measure;
}

function summarize(values: number[], unit: string, isMean: boolean): string {
  const [low, high] = [formatNumber(Math.min(...values)), formatNumber(Math.max(...values))];
  const suffix = formatUnit(unit);
  if (low === high) return low === '0' ? low : low + suffix;
  if (!isMean) return `${formatNumber(median(values))}${suffix} (${low} to ${high})`;
  return `${formatNumber(mean(values))} ± ${formatNumber(computeMeanInterval(values).high - mean(values))}${suffix}`;
}

/** Leaves out the noun of a count, such as 'nodes' or 'frames/s', because the table's labels name it. */
function formatUnit(unit: string): string {
  const symbol = unit.replace(/^(?!seconds|bytes)[a-z]{3,}s\b/u, '');
  return symbol === '' || symbol.startsWith('/') ? symbol : ` ${symbol}`;
}

/** Keeps three significant digits and at most two decimals. Only zero becomes 0. */
function formatNumber(value: number): string {
  const size = Math.abs(value);
  if (size > 0 && size < 0.005) return '< 0.01';
  return String(Number(value.toFixed(size >= 100 ? 0 : size >= 10 ? 1 : 2)));
}

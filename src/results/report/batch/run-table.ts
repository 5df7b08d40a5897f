import { max, mean, median, min, sampleStandardDeviation } from 'simple-statistics';
import { mapValues } from '../../../base/collections/map-values.ts';
import { WORST_CASE_VARIANT } from '../../../experiment/run-file/worst-case.schema.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import { isUsable } from '../../check/is-usable.ts';
import {
  aggregateBounded,
  getBound,
  getRange,
  type BoundedValue,
  type BoundSide,
  type ValueRange,
} from '../bounded-value.ts';
import { buildCurves, type CurveRun, type Curves } from '../curves/build-curves.ts';
import { getExactUnit, getExactValue } from '../measure-status.ts';
import { keepWorstCurves, type WorstRunCurve } from '../format-worst-case.ts';
import type { Report, ReportMeasure } from '../report.ts';
import { OutlineBuilder, type ExperimentOutline } from './experiment-outline.ts';

/** The measures of several runs of a scenario, per run and aggregated. */
export interface RunTable {
  readonly schema: 'chaos.table/1';
  readonly scenario: string;
  readonly outline: ExperimentOutline;
  readonly measures: readonly { readonly name: string; readonly unit: string }[];
  readonly rows: readonly RunTableRow[];
  readonly spread: readonly RunTableSpread[];
  /** Absent if all runs have the same parameter values. */
  readonly curves?: Curves;
  /** With `--worst-case`: the run with the longest outage, for each outage that was searched. */
  readonly worstCurves?: readonly WorstRunCurve[];
}

export interface RunTableRow {
  /** For example 'seed 3' or 'seed 3, loss=30%'. */
  readonly label: string;
  readonly id: string;
  readonly seed: number;
  readonly variant: readonly string[];
  /** The versions of the programs in the nodes. */
  readonly versions: Report['run']['versions'];
  readonly outcome: Report['verdict']['outcome'];
  readonly reason: string;
  readonly passNotes?: readonly string[];
  readonly digest: string;
  /** The path of the run's report.html relative to the table, or null if there is none. */
  readonly report: string | null;
  /** In the order of `measures`. A value is null if it is not exact or the run did not go as configured. */
  readonly values: readonly ReportMeasure['value'][];
  /** The bounds of the values that are not exact, by the name of the measure. Absent if there are none. */
  readonly bounds?: Readonly<Record<string, BoundedValue>>;
  /** The ranges of the values that have one, by the name of the measure. Absent if there are none. */
  readonly ranges?: Readonly<Record<string, ValueRange>>;
}

const STATISTICS = { min, median, max, mean } as const;
export type Statistic = keyof typeof STATISTICS;

/** Summary statistics of one measure, over the runs in which it had a numeric value or a bound. */
export interface RunTableSpread {
  readonly measure: string;
  readonly unit: string;
  readonly n: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  readonly mean: number;
  /** The sample standard deviation, or null for a single run and if a value is only a bound. */
  readonly deviation: number | null;
  /** The statistics that are only bounds. Absent if all values are exact. */
  readonly bounds?: Readonly<Partial<Record<Statistic, BoundSide>>>;
  /** The ranges of the statistics. Absent if no value has a range. */
  readonly ranges?: Readonly<Partial<Record<Statistic, ValueRange>>>;
}

/**
 * Builds the table for several runs.
 * @param links the path of each run's report.html, relative to the table
 * @param missingRuns the runs of the batch that have no report. Only the curves count them.
 */
export function buildRunTable(
  reports: Iterable<Report>,
  links: readonly string[] = [],
  missingRuns: readonly Pick<CurveRun, 'file' | 'variant'>[] = [],
): RunTable {
  const curveRuns: CurveRun[] = [];
  const unitsByName = new Map<string, string>();
  const partialRows: RunTableRow[] = [];
  const outline = new OutlineBuilder();
  let worstCurves: readonly WorstRunCurve[] = [];
  let scenario: string | undefined;
  for (const report of reports) {
    scenario ??= report.run.scenario;
    outline.add(report);
    const link = links[partialRows.length] ?? null;
    const curveRun = toCurveRun(report, link);
    for (const { name, unit } of curveRun.measures)
      if ((unitsByName.get(name) ?? '') === '') unitsByName.set(name, unit);
    partialRows.push(toRow(report, curveRun, link, [...unitsByName.keys()]));
    curveRuns.push(curveRun);
    if (report.worstCase) {
      const variant = report.run.variant.filter((entry) => entry !== WORST_CASE_VARIANT);
      worstCurves = keepWorstCurves(worstCurves, formatLabel(report.run.seed, variant), report.worstCase);
    }
  }
  const measures = [...unitsByName].map(([name, unit]) => ({ name, unit }));
  // A later run can have measures that the earlier runs lack.
  const rows = partialRows.map((row) => ({ ...row, values: measures.map((_, i) => row.values[i] ?? null) }));
  const spread = measures.flatMap(({ name, unit }, i) => {
    const numbers = listNumbers(rows, name, i);
    return numbers.length === 0 ? [] : [computeStatistics(name, unit, numbers)];
  });
  const curves = buildCurves([
    ...curveRuns,
    ...missingRuns.map(({ file, variant }): CurveRun => ({ file, variant, measures: [], problem: 'no-report' })),
  ]);
  return {
    schema: 'chaos.table/1',
    scenario: scenario ?? '',
    outline: outline.build(),
    measures,
    rows,
    spread,
    ...(curves && { curves }),
    ...(worstCurves.length > 0 && { worstCurves }),
  };
}

function toCurveRun(report: Report, link: string | null): CurveRun {
  const { run, digest, measures } = report;
  return {
    file: run.file,
    variant: run.variant,
    identity: `${run.seed} ${digest}`,
    result: { outcome: report.verdict.outcome, report: link },
    measures: measures.map((measure) => {
      const { name, unit, value, status } = measure;
      const [bound, range] = [getBound(measure), getRange(measure)];
      return { name, unit: getExactUnit({ unit, status }), value, status, bound, range };
    }),
    ...(!isUsable(report.claims, 'pass') && { problem: 'invalid-run' }),
  };
}

function formatLabel(seed: number, variant: readonly string[]): string {
  return [`seed ${seed}`, ...variant].join(', ');
}

function toRow(report: Report, curveRun: CurveRun, link: string | null, measureNames: readonly string[]): RunTableRow {
  const { run, verdict } = report;
  const measures = curveRun.problem === undefined ? curveRun.measures : [];
  const bounds = measures.flatMap(({ name, bound }) => (bound === undefined ? [] : [[name, bound] as const]));
  const ranges = measures.flatMap(({ name, range }) => (range === undefined ? [] : [[name, range] as const]));
  return {
    label: formatLabel(run.seed, run.variant),
    id: run.id,
    seed: run.seed,
    variant: run.variant,
    versions: run.versions,
    outcome: verdict.outcome,
    reason: verdict.reason,
    ...omitUndefined({ passNotes: verdict.passNotes }),
    digest: report.digest,
    report: link,
    values: measureNames.map((name) => {
      const found = measures.find((measure) => measure.name === name);
      return found === undefined ? null : getExactValue(found);
    }),
    ...(bounds.length > 0 && { bounds: Object.fromEntries(bounds) }),
    ...(ranges.length > 0 && { ranges: Object.fromEntries(ranges) }),
  };
}

/** Returns the numbers and the bounds that some runs have for the measure with this name and index. */
export function listNumbers(rows: readonly RunTableRow[], name: string, index: number): readonly BoundedValue[] {
  return rows.flatMap(({ values, bounds = {}, ranges = {} }) => {
    const value = values[index];
    return typeof value === 'number' ? { value, range: getOwn(ranges, name) } : (getOwn(bounds, name) ?? []);
  });
}

function computeStatistics(measure: string, unit: string, numbers: readonly BoundedValue[]): RunTableSpread {
  const n = numbers.length;
  const get = (statistic: Statistic): BoundedValue => aggregateBounded(numbers, STATISTICS[statistic]);
  const statistics = { min: get('min'), median: get('median'), max: get('max'), mean: get('mean') };
  const isExact = numbers.every(({ bound }) => bound === undefined);
  return {
    measure,
    unit,
    n,
    min: statistics.min.value,
    median: statistics.median.value,
    max: statistics.max.value,
    mean: statistics.mean.value,
    deviation: n < 2 || !isExact ? null : sampleStandardDeviation(numbers.map(({ value }) => value)),
    ...(!isExact && { bounds: omitUndefined(mapValues(statistics, ({ bound }) => bound)) }),
    ...(numbers.some(({ range }) => range !== undefined) && {
      ranges: omitUndefined(mapValues(statistics, ({ range }) => range)),
    }),
  };
}

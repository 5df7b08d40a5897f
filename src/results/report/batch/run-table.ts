import { max, mean, median, min, sampleStandardDeviation } from 'simple-statistics';
import { isUsable } from '../../check/is-usable.ts';
import { getClaims } from '../report-claims.ts';
import { buildCurves, type CurveRun, type Curves } from '../curves/build-curves.ts';
import { getExactUnit, getExactValue, getMeasureStatus } from '../measure-status.ts';
import type { Report, ReportMeasure } from '../report.ts';
import type { SeedHint } from './seed-hint.ts';

/** The measures of several runs of a scenario, per run and aggregated. */
export interface RunTable {
  readonly schema: 'chaos.table/1';
  readonly scenario: string;
  readonly measures: readonly { readonly name: string; readonly unit: string }[];
  readonly rows: readonly RunTableRow[];
  readonly spread: readonly RunTableSpread[];
  /** Absent if all runs have the same parameter values. */
  readonly curves?: Curves;
  /** Present if several seeds gave the same result. */
  readonly seedHint?: SeedHint | undefined;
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
  readonly digest: string;
  /** The path of the run's report.html relative to the table, or null if there is none. */
  readonly report: string | null;
  /** In the order of `measures`. A value is null if it is not exact or the run did not go as configured. */
  readonly values: readonly ReportMeasure['value'][];
}

/** Summary statistics of one measure, over the runs in which it had a numeric value. */
export interface RunTableSpread {
  readonly measure: string;
  readonly unit: string;
  readonly n: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  readonly mean: number;
  /** The sample standard deviation, or null for a single run. */
  readonly deviation: number | null;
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
  let scenario: string | undefined;
  for (const report of reports) {
    scenario ??= report.run.scenario;
    const curveRun = toCurveRun(report);
    for (const { name, unit } of curveRun.measures)
      if ((unitsByName.get(name) ?? '') === '') unitsByName.set(name, unit);
    partialRows.push(toRow(report, links[partialRows.length] ?? null, [...unitsByName.keys()]));
    curveRuns.push(curveRun);
  }
  const measures = [...unitsByName].map(([name, unit]) => ({ name, unit }));
  // A later run can have measures that the earlier runs lack.
  const rows = partialRows.map((row) => ({ ...row, values: measures.map((_, i) => row.values[i] ?? null) }));
  const spread = measures.flatMap(({ name, unit }, i) => {
    const numbers = rows.map((row) => row.values[i]).filter((value) => typeof value === 'number');
    return numbers.length === 0 ? [] : [computeStatistics(name, unit, numbers)];
  });
  const curves = buildCurves([
    ...curveRuns,
    ...missingRuns.map(({ file, variant }): CurveRun => ({ file, variant, measures: [], problem: 'no-report' })),
  ]);
  return { schema: 'chaos.table/1', scenario: scenario ?? '', measures, rows, spread, ...(curves && { curves }) };
}

function toCurveRun(report: Report): CurveRun {
  const { run, digest, measures } = report;
  return {
    file: run.file,
    variant: run.variant,
    identity: `${run.seed} ${digest}`,
    measures: measures.map((measure) => {
      const { name, unit, value } = measure;
      const status = getMeasureStatus(measure);
      return { name, unit: getExactUnit({ unit, status }), value, status };
    }),
    ...(!isUsable(getClaims(report), 'pass') && { problem: 'invalid-run' }),
  };
}

function toRow(report: Report, link: string | null, measureNames: readonly string[]): RunTableRow {
  const { run, verdict } = report;
  return {
    label: [`seed ${run.seed}`, ...run.variant].join(', '),
    id: run.id,
    seed: run.seed,
    variant: run.variant,
    versions: run.versions,
    outcome: verdict.outcome,
    reason: verdict.reason,
    digest: report.digest,
    report: link,
    values: measureNames.map((name) => {
      const found = report.measures.find((m) => m.name === name);
      if (found === undefined || !isUsable(getClaims(report), 'pass')) return null;
      return getExactValue({ ...found, status: getMeasureStatus(found) });
    }),
  };
}

function computeStatistics(measure: string, unit: string, numbers: number[]): RunTableSpread {
  const n = numbers.length;
  const deviation = n < 2 ? null : sampleStandardDeviation(numbers);
  return {
    measure,
    unit,
    n,
    min: min(numbers),
    median: median(numbers),
    max: max(numbers),
    mean: mean(numbers),
    deviation,
  };
}

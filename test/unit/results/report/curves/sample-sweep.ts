import type { Report, ReportMeasure } from '../../../../../src/results/report/report.ts';
import { buildRunTable } from '../../../../../src/results/report/batch/run-table.ts';
import { upgradeReport } from '../../../../../src/results/report/upgrade-report.ts';

type Measures = Record<string, ReportMeasure['value'] | Partial<ReportMeasure>>;

let lastSeed = 0;

/** Makes a report with only the fields that the run table reads. Each report has a new seed. */
export function makeReport(variant: string[], measures: Measures): Report {
  const seed = ++lastSeed;
  return upgradeReport({
    run: {
      id: `run-${seed}`,
      scenario: 'swept',
      about: '',
      file: 'swept.yml',
      seed,
      variant,
      versions: {},
      endReason: 'completed',
    },
    verdict: { outcome: 'pass', reason: 'all checks passed' },
    host: { outcome: 'valid' },
    dose: { outcome: 'delivered' },
    clean: { outcome: 'clean' },
    checks: [],
    faults: [],
    signals: [],
    digest: `digest-${seed}`,
    measures: Object.entries(measures).map(([name, value]) => ({
      name,
      form: 'value',
      text: name,
      window: 'run',
      unit: typeof value === 'boolean' || typeof value === 'string' ? '' : 's',
      status: value === null ? 'unknown' : 'exact',
      notes: [],
      ...(typeof value === 'object' && value !== null ? value : { value }),
    })),
  } as unknown as Report);
}

/** Makes a table with the measure `outage`. The keys are assignments separated by spaces, with one value per run. */
export function makeTable(cells: Record<string, Measures[string][]>) {
  return buildRunTable(
    Object.entries(cells).flatMap(([key, values]) => values.map((outage) => makeReport(key.split(' '), { outage }))),
  );
}

/** Makes the reports of a full sweep. */
export function makeSweep(
  parameters: Record<string, string[]>,
  seeds: number,
  measure: (indexes: number[], seed: number) => Measures,
): Report[] {
  let cells: { variant: string[]; indexes: number[] }[] = [{ variant: [], indexes: [] }];
  for (const [name, values] of Object.entries(parameters)) {
    cells = cells.flatMap(({ variant, indexes }) =>
      values.map((value, i) => ({ variant: [...variant, `${name}=${value}`], indexes: [...indexes, i] })),
    );
  }
  return cells.flatMap(({ variant, indexes }) =>
    Array.from({ length: seeds }, (_, seed) => makeReport(variant, measure(indexes, seed))),
  );
}

export function listValues(count: number, unit = ''): string[] {
  return Array.from({ length: count }, (_, i) => `${i + 1}${unit}`);
}

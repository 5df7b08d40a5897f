import { max, mean, min } from 'simple-statistics';
import { groupBy } from '../group-by.ts';
import { latestResults, variantKey, type LiveHistory } from './latest-results.ts';
import { nightsOf } from './nights.ts';
import { checkRenamer } from './renamed-checks.ts';
import type { RunEntry } from './run-entry.ts';

/** A gauge of OpenMetrics: the one kind that the older format of Prometheus' text files knows under the same name. */
interface Family {
  readonly name: string;
  /** the end of its name, as the format wants it; '': it has none */
  readonly unit: string;
  readonly help: string;
  readonly samples: readonly Sample[];
}

interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** Units of measures in base units: what they are called, and the factor to get there. */
const UNITS: Readonly<Record<string, readonly [unit: string, factor: number]>> = {
  s: ['seconds', 1],
  ms: ['seconds', 1e-3],
  '%': ['ratio', 1e-2],
  'kbit/s': ['bits_per_second', 1e3],
  '/s': ['per_second', 1],
  B: ['bytes', 1],
};

/**
 * The latest result of each scenario, for Prometheus' textfile collector and other OpenMetrics readers. No label changes from
 * batch to batch, so the number of series depends only on the scenarios, variants, checks and measures.
 */
export function openMetrics(history: LiveHistory): string {
  const night = nightsOf(history.runs, history.notRun).at(-1);
  const { runs, notRun, running } = latestResults(history);
  const all = [...groupBy(runs.map(checkRenamer(history.runs)), variantKey).values()];
  const results: readonly Result[] = [
    ...runs.map((of) => ({ of, outcome: of.outcome })),
    ...notRun.map((of) => ({ of, outcome: 'not-run' as const })),
    ...running.map((of) => ({ of, outcome: 'running' as const })),
  ];
  const resultsByVariant = [...groupBy(results, ({ of }) => variantKey(of)).values()];
  const families: readonly Family[] = [
    {
      name: 'chaos_night_start_time_seconds',
      unit: 'seconds',
      help: 'Start time of the latest batch of runs, in seconds since the Unix epoch.',
      samples: night === undefined ? [] : [{ labels: {}, value: Date.parse(night.at) / 1000 }],
    },
    {
      name: 'chaos_result_time_seconds',
      unit: 'seconds',
      help: 'Start time of the command that produced the latest result of a scenario, in seconds since the Unix epoch.',
      samples: resultsByVariant.flatMap(resultTimeOf),
    },
    {
      name: 'chaos_runs',
      unit: '',
      help: 'Number of runs in the latest result of a scenario, by outcome.',
      samples: resultsByVariant.flatMap(outcomesOf),
    },
    {
      name: 'chaos_check_runs',
      unit: '',
      help: 'Number of runs in the latest result of a scenario, by check and outcome of the check.',
      samples: all.flatMap(checksOf),
    },
    {
      name: 'chaos_measure_missing_runs',
      unit: '',
      help: 'Number of runs that have no value for a measure, for example because the network never converged.',
      samples: all.flatMap(missingValuesOf),
    },
    ...measureFamilies(all),
  ];
  return [...families.flatMap(familyLines), '# EOF', ''].join('\n');
}

/** All outcomes, those that did not come too: a series that ends is no zero. */
const OUTCOMES = [
  'pass',
  'fail',
  'inconclusive',
  'not-clean',
  'unfinished',
  'not-run',
  'running',
] as const;
const CHECK_OUTCOMES = ['pass', 'fail', 'inconclusive', 'known'] as const;

interface Result {
  readonly of: Pick<RunEntry, 'scenario' | 'variant' | 'invokedAt'>;
  readonly outcome: (typeof OUTCOMES)[number];
}

function labelsOf([run]: readonly Result['of'][]): Sample['labels'] {
  return { scenario: run?.scenario ?? '', variant: run?.variant.join(' ') ?? '' };
}

function outcomesOf(results: readonly Result[]): readonly Sample[] {
  const labels = labelsOf(results.map(({ of }) => of));
  return OUTCOMES.map((outcome) => {
    const value = results.filter((result) => result.outcome === outcome).length;
    return { labels: { ...labels, outcome }, value };
  });
}

function resultTimeOf(results: readonly Result[]): readonly Sample[] {
  const ended = results.filter(({ outcome }) => outcome !== 'running').map(({ of }) => of);
  if (ended.length === 0) return [];
  const value = max(ended.map(({ invokedAt }) => Date.parse(invokedAt))) / 1000;
  return [{ labels: labelsOf(ended), value }];
}

function checksOf(cell: readonly RunEntry[]): readonly Sample[] {
  const checks = groupBy(
    cell.flatMap((run) => run.checks),
    ({ name }) => name,
  );
  return [...checks].flatMap(([check, own]) =>
    CHECK_OUTCOMES.map((outcome) => {
      const value = own.filter((one) => one.outcome === outcome).length;
      return { labels: { ...labelsOf(cell), check, outcome }, value };
    }),
  );
}

/** The minimum, mean and maximum leave these runs out, so they can look better than the network is. */
function missingValuesOf(cell: readonly RunEntry[]): readonly Sample[] {
  const measures = groupBy(
    cell.flatMap((run) => run.measures),
    ({ name }) => name,
  );
  return [...measures]
    .filter(([, own]) => own.every(({ value }) => value === null || typeof value === 'number'))
    .map(([measure, own]) => {
      const known = own.filter(({ value }) => value !== null).length;
      return { labels: { ...labelsOf(cell), measure }, value: cell.length - known };
    });
}

/** A family for each unit. What no run knows has no sample. */
function measureFamilies(cells: readonly (readonly RunEntry[])[]): readonly Family[] {
  const found = cells.flatMap((cell) => {
    const measures = groupBy(
      cell.flatMap((run) => run.measures),
      ({ name }) => name,
    );
    return [...measures].flatMap(([measure, own]) => {
      const known = own.filter(({ value }) => typeof value === 'number');
      const values = known.flatMap(({ value }) => (typeof value === 'number' ? [value] : []));
      const [unit, factor] = UNITS[known[0]?.unit ?? ''] ?? ['', 1];
      if (values.length === 0) return [];
      return Object.entries({ min, mean, max }).map(([statistic, of]) => {
        const labels = { ...labelsOf(cell), measure, statistic };
        return { unit, sample: { labels, value: of(values) * factor } };
      });
    });
  });
  return [...groupBy(found, ({ unit }) => unit)].map(([unit, own]) => ({
    name: unit === '' ? 'chaos_measure' : `chaos_measure_${unit}`,
    unit,
    help: 'Minimum, mean and maximum of a measure, over the runs that have a value for it.',
    samples: own.map(({ sample }) => sample),
  }));
}

function familyLines({ name, unit, help, samples }: Family): readonly string[] {
  if (samples.length === 0) return [];
  return [
    `# TYPE ${name} gauge`,
    ...(unit === '' ? [] : [`# UNIT ${name} ${unit}`]),
    `# HELP ${name} ${help}`,
    ...samples.map(({ labels, value }) => {
      const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
      return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${String(value)}`;
    }),
  ];
}

function escaped(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}

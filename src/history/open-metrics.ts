import { max, mean, min } from 'simple-statistics';
import { groupBy } from '../collections/group-by.ts';
import { selectLatestResults, variantKey, type LiveHistory } from './latest-results.ts';
import { groupIntoBatches } from './batches.ts';
import { createCheckRenamer } from './renamed-checks.ts';
import type { RunEntry } from './run-entry.ts';
import { measuresByName } from './compare-measures.ts';

/** An OpenMetrics gauge. This is the only type that has the same name in the older Prometheus text format. */
interface MetricFamily {
  readonly name: string;
  /** The unit, which the format requires as the suffix of the name. An empty string means no unit. */
  readonly unit: string;
  readonly help: string;
  readonly samples: readonly MetricSample[];
}

interface MetricSample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** Maps each unit of a measure to the name of its base unit and the conversion factor. */
const UNITS: Readonly<Record<string, readonly [unit: string, factor: number]>> = {
  s: ['seconds', 1],
  ms: ['seconds', 1e-3],
  '%': ['ratio', 1e-2],
  'kbit/s': ['bits_per_second', 1e3],
  '/s': ['per_second', 1],
  B: ['bytes', 1],
};

/**
 * Renders the latest result of each scenario for the Prometheus textfile collector and other OpenMetrics consumers. No
 * label changes from batch to batch, so the number of series depends only on the scenarios, variants, checks and
 * measures.
 */
export function renderOpenMetrics(history: LiveHistory): string {
  const batch = groupIntoBatches(history.runs, history.notRun).at(-1);
  const { runs, notRun, running } = selectLatestResults(history);
  const all = [...groupBy(runs.map(createCheckRenamer(history.runs)), variantKey).values()];
  const results: readonly VariantResult[] = [
    ...runs.map((of) => ({ of, outcome: of.outcome })),
    ...notRun.map((of) => ({ of, outcome: 'not-run' as const })),
    ...running.map((of) => ({ of, outcome: 'running' as const })),
  ];
  const resultsByVariant = [...groupBy(results, ({ of }) => variantKey(of)).values()];
  const families: readonly MetricFamily[] = [
    {
      name: 'chaos_night_start_time_seconds',
      unit: 'seconds',
      help: 'Start time of the latest batch of runs, in seconds since the Unix epoch.',
      samples: batch === undefined ? [] : [{ labels: {}, value: Date.parse(batch.at) / 1000 }],
    },
    {
      name: 'chaos_result_time_seconds',
      unit: 'seconds',
      help: 'Start time of the command that produced the latest result of a scenario, in seconds since the Unix epoch.',
      samples: resultsByVariant.flatMap(resultTimeSamples),
    },
    {
      name: 'chaos_runs',
      unit: '',
      help: 'Number of runs in the latest result of a scenario, by outcome.',
      samples: resultsByVariant.flatMap(outcomeSamples),
    },
    {
      name: 'chaos_check_runs',
      unit: '',
      help: 'Number of runs in the latest result of a scenario, by check and outcome of the check.',
      samples: all.flatMap(checkSamples),
    },
    {
      name: 'chaos_measure_missing_runs',
      unit: '',
      help: 'Number of runs that have no value for a measure, for example because the network never converged.',
      samples: all.flatMap(missingValueSamples),
    },
    ...measureFamilies(all),
  ];
  return [...families.flatMap(formatFamily), '# EOF', ''].join('\n');
}

/** Every outcome gets a sample even if its count is 0, because a missing series is not the same as zero. */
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

interface VariantResult {
  readonly of: Pick<RunEntry, 'scenario' | 'variant' | 'invokedAt'>;
  readonly outcome: (typeof OUTCOMES)[number];
}

function variantLabels([run]: readonly VariantResult['of'][]): MetricSample['labels'] {
  return { scenario: run?.scenario ?? '', variant: run?.variant.join(' ') ?? '' };
}

function outcomeSamples(results: readonly VariantResult[]): readonly MetricSample[] {
  const labels = variantLabels(results.map(({ of }) => of));
  return OUTCOMES.map((outcome) => {
    const value = results.filter((result) => result.outcome === outcome).length;
    return { labels: { ...labels, outcome }, value };
  });
}

function resultTimeSamples(results: readonly VariantResult[]): readonly MetricSample[] {
  const ended = results.filter(({ outcome }) => outcome !== 'running').map(({ of }) => of);
  if (ended.length === 0) return [];
  const value = max(ended.map(({ invokedAt }) => Date.parse(invokedAt))) / 1000;
  return [{ labels: variantLabels(ended), value }];
}

function checkSamples(variantRuns: readonly RunEntry[]): readonly MetricSample[] {
  const checks = groupBy(
    variantRuns.flatMap((run) => run.checks),
    ({ name }) => name,
  );
  return [...checks].flatMap(([check, group]) =>
    CHECK_OUTCOMES.map((outcome) => {
      const value = group.filter((item) => item.outcome === outcome).length;
      return { labels: { ...variantLabels(variantRuns), check, outcome }, value };
    }),
  );
}

/**
 * Counts the runs without a value. The minimum, mean and maximum omit these runs, so they can look better than the
 * network is.
 */
function missingValueSamples(variantRuns: readonly RunEntry[]): readonly MetricSample[] {
  return [...measuresByName(variantRuns)]
    .filter(([, group]) => group.every(({ value }) => value === null || typeof value === 'number'))
    .map(([measure, group]) => {
      const known = group.filter(({ value }) => value !== null).length;
      return {
        labels: { ...variantLabels(variantRuns), measure },
        value: variantRuns.length - known,
      };
    });
}

/** Returns one family per unit. A measure without a value in any run has no sample. */
function measureFamilies(variants: readonly (readonly RunEntry[])[]): readonly MetricFamily[] {
  const found = variants.flatMap((variantRuns) => {
    return [...measuresByName(variantRuns)].flatMap(([measure, group]) => {
      const known = group.filter(({ value }) => typeof value === 'number');
      const values = known.flatMap(({ value }) => (typeof value === 'number' ? [value] : []));
      const [unit, factor] = UNITS[known[0]?.unit ?? ''] ?? ['', 1];
      if (values.length === 0) return [];
      return Object.entries({ min, mean, max }).map(([statistic, compute]) => {
        const labels = { ...variantLabels(variantRuns), measure, statistic };
        return { unit, sample: { labels, value: compute(values) * factor } };
      });
    });
  });
  return [...groupBy(found, ({ unit }) => unit)].map(([unit, group]) => ({
    name: unit === '' ? 'chaos_measure' : `chaos_measure_${unit}`,
    unit,
    help: 'Minimum, mean and maximum of a measure, over the runs that have a value for it.',
    samples: group.map(({ sample }) => sample),
  }));
}

function formatFamily({ name, unit, help, samples }: MetricFamily): readonly string[] {
  if (samples.length === 0) return [];
  return [
    `# TYPE ${name} gauge`,
    ...(unit === '' ? [] : [`# UNIT ${name} ${unit}`]),
    `# HELP ${name} ${help}`,
    ...samples.map(({ labels, value }) => {
      const pairs = Object.entries(labels).map(
        ([label, text]) => `${label}="${escapeLabelValue(text)}"`,
      );
      return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${String(value)}`;
    }),
  ];
}

function escapeLabelValue(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}

import { groupBy } from '../collections/group-by.ts';
import { groupRunsByBatch } from './batches.ts';
import { compareRuns } from './compare/compare.ts';
import { findWorseMeans } from './compare/compare-measures.ts';
import { findMeasureObjection } from './gate/gate-rules.ts';
import { findLastingRegressions } from './gate/lasting-regressions.ts';
import type { HistoryData } from './history-data.ts';
import { getVariantKey, withoutReplays } from './latest-results.ts';
import { isConclusive, type RunEntries, type RunEntry } from './run-entry.ts';

/** A numeric measure that is worse in the latest batch of a scenario variant than it was before. */
export interface Regression {
  /** A run of the latest batch. */
  readonly run: RunEntry;
  readonly measure: string;
  /** The means of the better runs and of the latest batch. */
  readonly before: number;
  readonly after: number;
  /** False if there are too few runs to rule out chance. */
  readonly isConfirmed: boolean;
}

/** After this many batches, a worse value counts as normal. */
const BASELINE_BATCHES = 14;
/** The default of `--tolerance`. */
const DEFAULT_TOLERANCE = 0.1;

/**
 * Finds the measures that got worse, with the rules of the gate. It also covers batches that had no gate, so that a
 * dashboard does not look green just because the checks have loose limits. The largest regressions come first.
 */
export function findRegressions({ runs, records = [] }: HistoryData): readonly Regression[] {
  const tolerance = records.findLast(({ gate }) => gate !== undefined)?.gate?.tolerance ?? DEFAULT_TOLERANCE;
  const variants = [...groupBy(withoutReplays(runs).filter(isConclusive), getVariantKey).values()];
  const getSize = ({ before, after }: Regression): number => Math.abs((after - before) / before);
  return variants
    .flatMap((group) => findInVariant(groupRunsByBatch(group), tolerance, variants.length))
    .sort((a, b) => Number(b.isConfirmed) - Number(a.isConfirmed) || getSize(b) - getSize(a));
}

function findInVariant(batches: readonly RunEntries[], tolerance: number, variantCount: number): Regression[] {
  const [earlier, newest = []] = [batches.slice(-BASELINE_BATCHES - 1, -1), batches.at(-1)];
  // The statistical tests are slow, so they get only the measures that have been better in some batch.
  const names = new Set(earlier.flatMap((batch) => [...findWorseMeans(batch, newest, tolerance).keys()]));
  if (names.size === 0) return [];
  const select = (runs: RunEntries): RunEntries =>
    runs.map((run) => ({ ...run, measures: run.measures.filter(({ name }) => names.has(name)) }));
  const [previous, latest] = [select(earlier.at(-1) ?? []), select(newest)];
  const objections = [
    ...compareRuns(previous, latest, { tolerance })
      .scenarios.flatMap(({ measures }) => measures)
      .map((measure) => ({
        what: measure.name,
        kind: findMeasureObjection(measure, tolerance)?.kind,
        baseline: previous,
      })),
    ...findLastingRegressions(select(earlier.flat()), latest, tolerance, variantCount),
  ];
  const regressions = objections.flatMap(({ what, kind, baseline }) => {
    const means = kind && findWorseMeans(baseline, newest, tolerance).get(what);
    return means ? { run: newest[0]!, measure: what, ...means, isConfirmed: kind === 'worse' } : [];
  });
  return [...groupBy(regressions, ({ measure }) => measure).values()].flatMap(
    (group) => group.find(({ isConfirmed }) => isConfirmed) ?? group.slice(0, 1),
  );
}

import { mean } from 'simple-statistics';
import { formatCount } from '../../check/format.ts';
import { getNewestBatchRuns, groupRunsByBatch } from '../batches.ts';
import { excludeRedefinedMeasures } from '../compare/changed-definitions.ts';
import { getDecidedOutcomes } from '../compare/compare-checks.ts';
import { compareMeans } from '../statistics/compare-means.ts';
import { getComparableValue, groupMeasuresByName, isOrdered, toMeasureSamples } from '../compare/compare-measures.ts';
import { deduplicateRuns } from '../compare/compare.ts';
import { formatBeforeAfter } from '../compare/comparison-summary.ts';
import type { ComparedValue } from '../compare/comparison.ts';
import { findEarlierLevels } from './earlier-levels.ts';
import { MARGIN_IN_TOLERANCES, type GateObjection } from './gate-rules.ts';
import type { RunEntries } from '../run-entry.ts';
import { FALSE_DISCOVERY_RATE, isDeterministicChange } from '../statistics/significance.ts';

/** One check or measure, and one direction in which it can get worse. */
interface Series {
  readonly what: string;
  readonly type: 'check' | 'measure' | 'measure-without-direction';
  readonly tolerance: number;
  /** Returns the values of these runs, on a scale on which higher is worse. */
  readonly read: (runs: RunEntries) => number[];
  readonly describe: (before: RunEntries, after: RunEntries) => string;
}

interface LastingObjection extends GateObjection, Pick<Series, 'what'> {
  /** The earlier runs that were better. */
  readonly baseline: RunEntries;
  /** True if the newest batch of the baseline was already worse, so that the mean of the baseline is misleading. */
  readonly isOngoing?: boolean;
}

/**
 * Finds regressions that have persisted for several batches. Such a regression becomes part of the baseline and no
 * longer stands out from its mean. This function therefore compares the newest runs with the better parts of the
 * baseline.
 * @param baseline the conclusive baseline runs of one scenario
 * @param candidate the conclusive tested runs of the same scenario
 * @param scenarioCount the number of scenarios that share the false discovery rate
 */
export function findLastingRegressions(
  baseline: RunEntries,
  candidate: RunEntries,
  tolerance: number,
  scenarioCount: number,
): readonly LastingObjection[] {
  const newest = getNewestBatchRuns(candidate);
  const batches = groupRunsByBatch(excludeRedefinedMeasures(baseline, newest));
  const distinct = new Set(deduplicateRuns([...batches.flat(), ...newest]));
  const distinctBatches = [...batches, newest]
    .map((runs) => runs.filter((run) => distinct.has(run)))
    .filter(({ length }) => length > 0);
  const all = [...listCheckSeries(newest), ...listMeasureSeries(batches.flat(), newest, tolerance)];
  const maxPValue = FALSE_DISCOVERY_RATE / (scenarioCount * all.length);
  return all.flatMap((series) => {
    const objections = findClearSteps(series, batches, newest);
    if (objections.length > 0) return objections;
    const previous = series.read(batches.at(-1) ?? []);
    return findNoisySteps(series, distinctBatches, maxPValue).map((objection): LastingObjection => {
      if (objection.kind === 'worse' || series.type !== 'measure' || previous.length === 0) return objection;
      const level = mean(series.read(objection.baseline));
      if (mean(previous) - level <= series.tolerance * Math.abs(level)) return objection;
      return { ...objection, isOngoing: true, why: `${objection.why}. ${ONGOING_HINT}` };
    });
  });
}

const ONGOING_HINT = 'Fix it, or start a new history to accept it.';

/** Finds the newest batch that was better beyond doubt. This needs no significance test. */
function findClearSteps(series: Series, batches: readonly RunEntries[], newest: RunEntries): LastingObjection[] {
  const { what, type, tolerance, read, describe } = series;
  const now = read(newest);
  const better = batches.findLast((batch) => {
    const then = read(batch);
    if (type === 'check') return then.length === batch.length && !then.includes(1) && !now.includes(0);
    return isDeterministicChange(then, now) && mean(now) - mean(then) > tolerance * Math.abs(mean(then));
  });
  if (better === undefined) return [];
  const kind = type === 'measure-without-direction' ? 'suspect' : 'worse';
  return [
    { what, kind, baseline: better, why: `compared with ${formatBatches([better])}: ${describe(better, newest)}` },
  ];
}

/**
 * Applies the gate's limits to each earlier level. A level needs a significant step after it, because some range of
 * batches always looks better by chance. The oldest values of a measure were not picked that way, and need no test.
 * @param allBatches ends with the tested batch
 */
function findNoisySteps(series: Series, allBatches: readonly RunEntries[], maxPValue: number): LastingObjection[] {
  const { what, type, tolerance, read, describe } = series;
  const newest = allBatches.at(-1) ?? [];
  const now = read(newest);
  if (now.length === 0) return [];
  const batches = allBatches.filter((batch) => read(batch).length > 0);
  const notWorse = batches.filter((batch) => mean(read(batch)) - mean(now) <= tolerance * Math.abs(mean(now)));
  // The batches of a reverted regression would make the levels before it look suspicious.
  const passesWithoutWorseBatches = (): boolean =>
    notWorse.length < batches.length && findNoisySteps(series, notWorse, maxPValue).length === 0;
  return findEarlierLevels(batches.map(read), tolerance, maxPValue).flatMap(({ from, to, pValue }) => {
    const better = batches.slice(from, to);
    const baseline = better.flat();
    const then = read(baseline);
    const isOldest = type !== 'check' && from === 0;
    if (pValue > FALSE_DISCOVERY_RATE && !isOldest) return [];
    const { difference, low, high } = compareMeans(then, now);
    const allowedChange = tolerance * Math.abs(mean(then));
    const why = `compared with ${formatBatches(better)}: ${describe(baseline, newest)}`;
    if (difference > allowedChange && low > 0 && pValue <= maxPValue && type !== 'measure-without-direction') {
      return { what, kind: 'worse', baseline, why };
    }
    const isImprecise = type !== 'check' && Number.isFinite(high) && high > MARGIN_IN_TOLERANCES * allowedChange;
    if (difference <= allowedChange && (!isImprecise || passesWithoutWorseBatches())) return [];
    return { what, kind: 'suspect', baseline, why: `${why}, so a lasting regression cannot be ruled out` };
  });
}

function formatBatches(batches: readonly RunEntries[]): string {
  const [first, last] = [batches[0], batches.at(-1)].map((runs) => runs?.[0]?.invokedAt.slice(0, 16));
  return batches.length === 1 ? `the batch of ${first}` : `the batches of ${first} to ${last}`;
}

function listCheckSeries(newest: RunEntries): readonly Series[] {
  const failed = newest.flatMap((run) => [...getDecidedOutcomes(run)].filter(([, outcome]) => outcome === 'fail'));
  return [...new Map(failed).keys()].map((what) => {
    const read = (runs: RunEntries): number[] =>
      runs.flatMap((run) => getDecidedOutcomes(run).get(what) ?? []).map((outcome) => Number(outcome !== 'pass'));
    const formatFailures = (runs: RunEntries): string =>
      `${read(runs).filter(Boolean).length} of ${formatCount(read(runs).length, 'run')}`;
    const describe: Series['describe'] = (before, after) =>
      `failed in ${formatFailures(before)} then, and in ${formatFailures(after)} now`;
    return { what, type: 'check', tolerance: 0, read, describe };
  });
}

function listMeasureSeries(baseline: RunEntries, newest: RunEntries, tolerance: number): readonly Series[] {
  const earlier = groupMeasuresByName(baseline);
  return [...groupMeasuresByName(newest)].flatMap(([what, measures]) => {
    const { better = null, unit = '' } = measures.at(-1) ?? {};
    const samples = toMeasureSamples(earlier.get(what), measures);
    if (better === 'neither' || !isOrdered(samples)) return [];
    const listValues = (runs: RunEntries): ComparedValue[] =>
      runs
        .flatMap((run) => run.measures.find(({ name }) => name === what) ?? [])
        .flatMap((each) => getComparableValue(each) ?? []);
    return (better === null ? [1, -1] : [better === 'lower' ? 1 : -1]).map((sign): Series => ({
      what,
      type: better === null ? 'measure-without-direction' : 'measure',
      tolerance: typeof samples.after[0] === 'number' ? tolerance : 0,
      read: (runs) => listValues(runs).map((value) => sign * Number(value)),
      describe: (before, after) => formatBeforeAfter({ before: listValues(before), after: listValues(after), unit }),
    }));
  });
}

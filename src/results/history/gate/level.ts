/** The baseline of one check or measure, and the effect of a later batch on it. */
import { mean, sampleVariance } from 'simple-statistics';
import { formatList, formatMeasure } from '../../../base/text/format.ts';
import { maxOf } from '../../../base/collections/lists.ts';
import { listObservationEdits, listReducedSettings, listUntriedSettings } from '../compare/changed-definitions.ts';
import { isWorseByBounds } from '../compare/compare-bounds.ts';
import { getResolution } from '../compare/compare-measures.ts';
import type { ComparedValue } from '../compare/comparison.ts';
import { explainMeasureGap } from '../compare/missing-evidence.ts';
import {
  hasSameInputs,
  hasSameLabExceptSecrets,
  listLabChecksums,
  type EntryMeasure,
  type RunEntry,
} from '../run-entry.ts';
import { classifyDifference, getMagnitude, isAtMost, subtractMeans } from '../statistics/difference.ts';
import { MARGIN_IN_TOLERANCES, MIN_DETERMINISTIC_RUNS, MIN_RUNS_FOR_INTERVAL } from '../statistics/significance.ts';

/** The result of one run. The value of a check is true if it failed. */
export interface LevelSample {
  readonly run: RunEntry;
  readonly name: string;
  readonly value: ComparedValue | null;
  readonly measure?: EntryMeasure;
}

type Samples = readonly LevelSample[];

export interface Level {
  /** The batch that has set the level. No later batch raises the limit that follows from it. */
  readonly first: Samples;
  /** The newest batches that agreed with it. They narrow the confidence interval. */
  readonly evidence: readonly Samples[];
  /** A run of the newest batch that was not worse, and of the newest such batch that did not observe less. */
  readonly lastGood: RunEntry;
  readonly thorough: RunEntry;
  /** The first batch of a regression that is still standing, and the last run that has shown it. */
  readonly worse?: Samples;
  readonly lastWorse?: RunEntry | undefined;
}

/**
 * Compared with the first batch, 'same-system' has only other seeds, and 'repeated' has the same value in each seed.
 * 'other-clock' has other values, but also another clock, as after a fallback to the host kernel.
 */
export type BatchEffect =
  | { readonly type: 'same-system' | 'repeated' | 'same' | 'better' | 'worse' | 'incomparable' }
  | { readonly type: 'other-clock'; readonly clock: RunEntry['clock'] }
  | { readonly type: 'doubtful'; readonly why: string; readonly isAboutValue?: true };

const MAX_EVIDENCE_BATCHES = 14;
const MAX_FIRST_SAMPLES = 1000;
/** A batch agrees with a level within this many standard errors, and replaces it if it is better by more. */
const STANDARD_ERRORS = 4;
/**
 * The gap between a value and its bound varies with the timing of the samples, so a later gap can exceed all earlier ones
 * by chance. It may be this many times as wide as the widest of them. The factor is a safety margin, not a derived value.
 */
const MAX_GAP_GROWTH = 2;

export function startLevel(first: Samples): Level {
  return { first, evidence: [], lastGood: first.at(-1)!.run, thorough: first.at(-1)!.run };
}

export function listSamples({ first, evidence }: Level): Samples {
  return first.concat(...evidence);
}

/** Returns the samples whose mean sets the limit of a measure: the first batch or all samples, whichever is better. */
export function getLimitingSamples(level: Level, measure = level.first.at(-1)?.measure): Samples {
  const all = listSamples(level);
  const [firstValues, allValues] = [toBadness(level.first, measure), toBadness(all, measure)];
  return firstValues.length > 0 && mean(allValues) < mean(firstValues) ? all : level.first;
}

/**
 * Returns the level after one more batch. For example, five runs have set a level of 1 s, and the tolerance is 10 %.
 * The next batch has five runs of a changed lab:
 * - 0.5 s starts a new level.
 * - 1 s is added to the evidence.
 * - 1.05 s is good, but is no evidence, because it is clearly higher. Such batches would slowly raise the mean.
 * - 1.5 s is recorded as a standing regression.
 * @param mayTighten false if the batch has a problem with another result
 */
export function advanceLevel(level: Level, batch: Samples, { type }: BatchEffect, mayTighten: boolean): Level {
  if (type === 'doubtful' || type === 'incomparable' || type === 'other-clock') return level;
  if (type === 'worse') {
    const lastWorse = batch.findLast(({ run, measure }) => measure !== undefined || run.outcome !== 'pass')?.run;
    return { ...level, worse: level.worse ?? batch, lastWorse };
  }

  const last = batch.at(-1)!;
  const observesLess = listReducedSettings(level.thorough, last).length > 0;
  const thorough = observesLess ? level.thorough : last.run;
  if (type === 'better' && mayTighten) return { ...startLevel(batch), thorough };

  // A good batch ends a standing regression.
  const { first, evidence } = level;
  const next = { first, evidence, thorough, lastGood: last.run };
  const earlier = listSamples(level);
  const added = withoutIdenticalRuns(batch, earlier);
  if (added.length === 0) return next;
  if (type === 'same-system' && first.length < MAX_FIRST_SAMPLES) return { ...next, first: [...first, ...added] };
  const isSmallRegression =
    earlier.length >= MIN_RUNS_FOR_INTERVAL && isClearlyHigher(toBadness(batch), toBadness(earlier));
  if (isSmallRegression || !mayTighten) return next;
  return { ...next, evidence: [...evidence, added].slice(-MAX_EVIDENCE_BATCHES) };
}

/** A warp-clock run with the checksum and the value of an earlier run is no new sample. */
function withoutIdenticalRuns(batch: Samples, earlier: Samples): Samples {
  const checksums = new Set(batch.map(({ run }) => run.digest));
  const repeated = earlier.filter(({ run }) => checksums.has(run.digest));
  const valuesByChecksum = new Map(repeated.map(({ run, value }) => [run.digest, value]));
  return batch.filter(({ run, value }) => run.clock !== 'warp' || valuesByChecksum.get(run.digest) !== value);
}

/** Classifies the values of a batch. If they look good, it then asks whether an edit of the scenario can be the reason. */
export function classifyBatch(level: Level, batch: Samples, tolerance: number): BatchEffect {
  const effect = classifyValues(level, batch, tolerance);
  if (effect.type !== 'same' && effect.type !== 'better') return effect;
  const last = batch.at(-1)!;
  const why = explainHidingEdit(level, last);
  if (why !== undefined) return { type: 'doubtful', why };
  const isSameMeasure = last.measure !== undefined && effect.type === 'same';
  const isRepeated = isSameMeasure && repeatsFirstBatch(level, batch);
  return isRepeated ? { type: 'repeated' } : effect;
}

function explainHidingEdit({ lastGood, lastWorse, thorough }: Level, last: LevelSample): string | undefined {
  const untried = lastWorse === undefined ? [] : listUntriedSettings(lastGood, lastWorse, last.run);
  if (untried.length > 0) return `the edit of ${formatList(untried)} may only hide its regression`;
  const reduced = listReducedSettings(thorough, last);
  if (reduced.length === 0) return undefined;
  const isSameLab = listLabChecksums(thorough).join() === listLabChecksums(last.run).join();
  if (isSameLab) return undefined;
  const why = `the lab has changed, and the edit of ${formatList(reduced)} observes less, which can hide a regression`;
  return `${why}. Revert that edit to compare`;
}

/** A few seeds can agree by chance after an edit of the lab. With more seeds, equal values show that it had no effect. */
function repeatsFirstBatch({ first }: Level, batch: Samples): boolean {
  const hasEnoughSeeds = new Set(batch.map(({ run }) => run.seed)).size >= MIN_RUNS_FOR_INTERVAL;
  return batch.every(({ run, value }) =>
    first.some(
      (old) =>
        old.run.seed === run.seed && old.value === value && (hasEnoughSeeds || hasSameLabExceptSecrets(run, old.run)),
    ),
  );
}

function classifyValues(level: Level, batch: Samples, tolerance: number): BatchEffect {
  const { first } = level;
  const { measure } = batch.at(-1)!;
  if (measure === undefined) return classifyFailures(level, batch);
  if (isWorseByBounds(listMeasures(listSamples(level)), listMeasures(batch), tolerance)) {
    const clock = findOtherClock(first, batch);
    return clock === undefined ? { type: 'worse' } : { type: 'other-clock', clock };
  }
  const gap = explainMeasureGap(listMeasures(first), listMeasures(batch), tolerance);
  if (gap !== undefined) return { type: 'incomparable' };
  if (isSameSystem(first, batch)) return { type: 'same-system' };
  const knownValues = new Set(listSamples(level).map(({ value }) => value));
  const hasNewText = batch.some(({ value }) => typeof value === 'string' && !knownValues.has(value));
  if (hasNewText) return { type: 'worse' };
  return classifyMeans(level, batch, measure, tolerance);
}

/**
 * Compares the mean of a batch with the better of two means: that of the first batch, and that of all samples of the
 * level. Later batches can therefore tighten the limit, but cannot loosen it. For example, a first batch of 1 s and an
 * equally large one of 0.92 s give 0.96 s. With a tolerance of 10 %, a batch of 1.08 s is then worse.
 */
function classifyMeans(level: Level, batch: Samples, measure: EntryMeasure, tolerance: number): BatchEffect {
  const { first, lastGood } = level;
  const firstValues = toBadness(first, measure);
  const batchValues = toBadness(batch);
  if (batchValues.length === 0) return { type: 'same' };
  if (firstValues.length === 0) return { type: 'better' };

  const firstMean = mean(firstValues);
  const batchMean = mean(batchValues);
  const bestMean = mean(toBadness(getLimitingSamples(level, measure), measure));
  const magnitude = getMagnitude(measure.better === 'higher' ? -bestMean : bestMean, measure);
  const allowed = typeof measure.value === 'boolean' ? 0 : tolerance * magnitude;
  const margins = { tolerance: allowed, resolution: getResolution(listMeasures(first), listMeasures(batch)) };
  const change = classifyDifference(subtractMeans(batchMean, bestMean), margins);
  const isSame = change === 'same';
  if (!isSame) {
    const clock = findOtherClock(first, batch);
    if (clock !== undefined) return { type: 'other-clock', clock };
    // A measure without a direction may not change either way.
    if (batchMean > bestMean || measure.better === null) return { type: 'worse' };
  }

  const limit = bestMean + MARGIN_IN_TOLERANCES * allowed;
  const hidden = explainHiddenRegression(level, batch, limit, isSame);
  if (hidden !== undefined) return { type: 'doubtful', why: hidden, isAboutValue: true };
  const edits = listObservationEdits(measure.name, lastGood, batch.at(-1)!.run);
  if (edits.length > 0 && change === 'lower') {
    const why = `the edit of ${formatList(edits)} may have caused this improvement`;
    return { type: 'doubtful', why, isAboutValue: true };
  }

  const isComplete = batchValues.length === batch.length && batchValues.length >= MIN_DETERMINISTIC_RUNS;
  const isBelowFirst = classifyDifference(subtractMeans(batchMean, firstMean), margins) === 'lower';
  const isBetter = isComplete && isBelowFirst && isClearlyHigher(firstValues, batchValues);
  return { type: isBetter ? 'better' : 'same' };
}

/** Computing takes time only on the real clock, so the two clocks give different values for the same lab. */
function findOtherClock(first: Samples, batch: Samples): RunEntry['clock'] | undefined {
  const known = new Set(first.map(({ run }) => run.clock));
  return batch.find(({ run }) => !known.has(run.clock))?.run.clock;
}

/** A check is fixed if it passes with all the seeds with which it failed, or if it had always failed. */
function classifyFailures({ first }: Level, batch: Samples): BatchEffect {
  const [then, now] = [toBadness(first), toBadness(batch)];
  if (mean(now) >= mean(then)) return { type: mean(now) > mean(then) ? 'worse' : 'same' };
  const seeds = new Set(batch.map(({ run }) => run.seed));
  const isFixed = mean(now) === 0 && (mean(then) === 1 || first.every(({ run }) => seeds.has(run.seed)));
  return { type: isFixed || isClearlyHigher(then, now) ? 'better' : 'same' };
}

/** chaos cannot record every input, so the values must also agree for equal seeds, and overlap for the others. */
function isSameSystem(first: Samples, batch: Samples): boolean {
  if (![...first, ...batch].every(({ run }) => hasSameInputs(run, batch[0]!.run))) return false;
  const bySeed = new Map(first.map(({ run, value }) => [run.seed, value]));
  const repeated = batch.filter(({ run }) => bySeed.has(run.seed));
  if (repeated.some(({ run, value }) => bySeed.get(run.seed) !== value)) return false;
  const worst = maxOf(toBadness(first));
  return repeated.length > 0 || toBadness(batch).some((value) => value <= worst);
}

/**
 * A value can look good only because its bounds have widened, as when requests wait out an outage. Fewer samples
 * excuse wider bounds if the value is the same, and if they would still have shown a standing regression.
 *
 * For example, the level is 1 s with an upper bound of 1.05 s, so its gap is 0.05 s. With a tolerance of 10 %, `limit` is
 * 1.2 s. A later value of 1 s may then have an upper bound of 1.2 + 2 * 0.05 = 1.3 s. If its resolution is ten times
 * coarser, that bound may be 1.2 + 2 * 0.05 * 10 = 2.2 s.
 * @param limit the worst acceptable value, on the scale of `toBadness`
 */
function explainHiddenRegression(level: Level, batch: Samples, limit: number, isSame: boolean): string | undefined {
  const { better, unit } = batch.at(-1)!.measure!;
  const earlierGaps = listGapsToWorseBound(listSamples(level), better);
  const gaps = listGapsToWorseBound(batch, better);
  if (earlierGaps.length === 0 || gaps.length === 0) return undefined;
  const worstCase = mean(toBadness(batch)) + mean(gaps);

  const earlierResolution = getResolution(listMeasures(level.first));
  const resolution = getResolution(listMeasures(batch));
  const excludesStandingRegression = level.worse === undefined || worstCase < maxOf(toBadness(level.worse));
  const isExcused = isSame && earlierResolution > 0 && excludesStandingRegression;
  const resolutionFactor = isExcused ? Math.max(1, resolution / earlierResolution) : 1;

  const allowedGap = MAX_GAP_GROWTH * maxOf(earlierGaps) * resolutionFactor;
  if (isAtMost(worstCase, limit + allowedGap)) return undefined;
  const value = formatMeasure({ value: better === 'higher' ? -worstCase : worstCase, unit });
  return `it may really be ${value}, because responses took longer or there were fewer samples`;
}

/** Returns how much worse than its value each sample can be. A sample without such a bound is left out. */
function listGapsToWorseBound(samples: Samples, better: EntryMeasure['better']): number[] {
  return listMeasures(samples).flatMap(({ value, bounds }) => {
    const [low, high] = bounds ?? [];
    const worseBound = better === 'higher' ? low : high;
    return typeof worseBound === 'number' ? Math.abs(worseBound - Number(value)) : [];
  });
}

function listMeasures(samples: Samples): readonly EntryMeasure[] {
  return samples.map(({ measure }) => measure!);
}

/** Returns the numbers and booleans on a scale on which higher is worse. */
function toBadness(samples: Samples, measure = samples.at(-1)?.measure): number[] {
  const sign = measure?.better === 'higher' ? -1 : 1;
  return samples
    .filter(({ value }) => value !== null && typeof value !== 'string')
    .map(({ value }) => sign * Number(value));
}

/** Assumes the larger spread for both sides, because a few runs can agree by luck. */
function isClearlyHigher(high: number[], low: number[]): boolean {
  if (high.length === 0 || low.length === 0) return false;
  const variance = maxOf([high, low].map((values) => (values.length < 2 ? 0 : sampleVariance(values))));
  const standardError = Math.sqrt(variance / high.length + variance / low.length);
  return subtractMeans(mean(high), mean(low)) > STANDARD_ERRORS * standardError;
}

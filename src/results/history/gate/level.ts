/** The baseline of one check or measure, and the effect of a later batch on it. */
import { mean, sampleVariance } from 'simple-statistics';
import { formatList } from '../../../base/text/format.ts';
import { maxOf } from '../../../base/collections/lists.ts';
import { formatMeasure } from '../../report/format-values.ts';
import { listObservationEdits, listReducedSettings, listUntriedSettings } from '../compare/changed-definitions.ts';
import { getResolution } from '../compare/compare-measures.ts';
import type { ComparedValue } from '../compare/comparison.ts';
import { explainMeasureGap } from '../compare/missing-evidence.ts';
import {
  differsOnlyInScenario,
  hasSameInputs,
  listLabChecksums,
  type EntryMeasure,
  type RunEntry,
} from '../run-entry.ts';
import { classifyDifference } from '../statistics/difference.ts';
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
 * Compared with the first batch, 'same-system' has only other seeds, and 'repeated' has the same lab and values.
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

export function startLevel(first: Samples): Level {
  return { first, evidence: [], lastGood: first.at(-1)!.run, thorough: first.at(-1)!.run };
}

export function listSamples({ first, evidence }: Level): Samples {
  return first.concat(...evidence);
}

export function advanceLevel(level: Level, batch: Samples, tolerance: number): Level {
  const { type } = classifyBatch(level, batch, tolerance);
  const lastWorse = batch.findLast(({ run, measure }) => measure !== undefined || run.outcome !== 'pass')?.run;
  if (type === 'worse') return { ...level, worse: level.worse ?? batch, lastWorse };
  if (type === 'doubtful' || type === 'incomparable' || type === 'other-clock') return level;
  const thorough = listReducedSettings(level.thorough, batch.at(-1)!).length > 0 ? level.thorough : batch.at(-1)!.run;
  if (type === 'better') return { ...startLevel(batch), thorough };
  const { first, evidence } = level;
  const [all, next] = [listSamples(level), { first, evidence, thorough, lastGood: batch.at(-1)!.run }];
  const known = new Map(all.map(({ run, value }) => [run.digest, value]));
  const added = batch.filter(({ run, value }) => run.clock !== 'warp' || known.get(run.digest) !== value);
  if (added.length === 0) return next;
  if (type === 'same-system' && first.length < MAX_FIRST_SAMPLES) return { ...next, first: [...first, ...added] };
  const isSmallRegression = all.length >= MIN_RUNS_FOR_INTERVAL && isClearlyHigher(toBadness(batch), toBadness(all));
  return isSmallRegression ? next : { ...next, evidence: [...evidence, added].slice(-MAX_EVIDENCE_BATCHES) };
}

export function classifyBatch(level: Level, batch: Samples, tolerance: number): BatchEffect {
  const effect = classifyValues(level, batch, tolerance);
  if (effect.type !== 'same' && effect.type !== 'better') return effect;
  const [{ lastGood, lastWorse, thorough }, last] = [level, batch.at(-1)!];
  const untried = lastWorse === undefined ? '' : formatList(listUntriedSettings(lastGood, lastWorse, last.run));
  if (untried !== '') return { type: 'doubtful', why: `the edit of ${untried} may only hide its regression` };
  const reduced = formatList(listReducedSettings(thorough, last));
  const isRepeated = ({ run, value }: LevelSample): boolean =>
    level.first.some((old) => old.run.seed === run.seed && old.value === value && differsOnlyInScenario(run, old.run));
  if (reduced === '' || listLabChecksums(thorough).join() === listLabChecksums(last.run).join())
    return last.measure && effect.type === 'same' && batch.every(isRepeated) ? { type: 'repeated' } : effect;
  const why = `the lab has changed, and the edit of ${reduced} observes less, which can hide a regression`;
  return { type: 'doubtful', why: `${why}. Revert that edit to compare` };
}

function classifyValues(level: Level, batch: Samples, tolerance: number): BatchEffect {
  const { first, lastGood } = level;
  const { measure, run } = batch.at(-1)!;
  if (measure === undefined) return classifyFailures(level, batch);
  if (explainMeasureGap(listMeasures(first), listMeasures(batch), tolerance) !== undefined)
    return { type: 'incomparable' };
  if (isSameSystem(first, batch)) return { type: 'same-system' };
  const values = new Set(listSamples(level).map(({ value }) => value));
  if (batch.some(({ value }) => typeof value === 'string' && !values.has(value))) return { type: 'worse' };
  const [then, now] = [toBadness(first, measure), toBadness(batch)];
  if (then.length === 0 || now.length === 0) return { type: then.length < now.length ? 'better' : 'same' };

  const best = Math.min(mean(then), mean(toBadness(listSamples(level), measure)));
  const allowed = typeof measure.value === 'boolean' ? 0 : tolerance * Math.abs(best);
  const margins = { tolerance: allowed, resolution: getResolution(listMeasures(first), listMeasures(batch)) };
  const isSame = classifyDifference(mean(now) - best, margins) === 'same';
  const clock = findOtherClock(first, batch);
  if (clock !== undefined && !isSame) return { type: 'other-clock', clock };
  if (!isSame && (mean(now) > best || measure.better === null)) return { type: 'worse' };
  const hidden = explainHiddenRegression(level, batch, best + MARGIN_IN_TOLERANCES * allowed, isSame);
  if (hidden !== undefined) return { type: 'doubtful', why: hidden, isAboutValue: true };
  const edits = listObservationEdits(measure.name, lastGood, run);
  if (edits.length > 0 && classifyDifference(mean(now) - best, margins) === 'lower') {
    const why = `the edit of ${formatList(edits)} may have caused this improvement`;
    return { type: 'doubtful', why, isAboutValue: true };
  }
  const isComplete = now.length === batch.length && now.length >= MIN_DETERMINISTIC_RUNS;
  const isLower = classifyDifference(mean(now) - mean(then), margins) === 'lower';
  return { type: isComplete && isLower && isClearlyHigher(then, now) ? 'better' : 'same' };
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
 */
function explainHiddenRegression(level: Level, batch: Samples, limit: number, isSame: boolean): string | undefined {
  const { better, unit } = batch.at(-1)!.measure!;
  const listGaps = (samples: Samples): number[] =>
    listMeasures(samples).flatMap(({ value, bounds }) => {
      const bound = bounds?.[better === 'higher' ? 0 : 1];
      return typeof bound === 'number' ? Math.abs(bound - Number(value)) : [];
    });
  const [earlierGaps, gaps] = [listGaps(listSamples(level)), listGaps(batch)];
  if (earlierGaps.length === 0 || gaps.length === 0) return undefined;
  const worst = mean(toBadness(batch)) + mean(gaps);
  const [before, after] = [getResolution(listMeasures(level.first)), getResolution(listMeasures(batch))];
  const isExcused = isSame && before > 0 && (level.worse === undefined || worst < maxOf(toBadness(level.worse)));
  if (worst <= limit + 2 * maxOf(earlierGaps) * (isExcused ? Math.max(1, after / before) : 1)) return undefined;
  const value = formatMeasure({ value: better === 'higher' ? -worst : worst, unit });
  return `the true value can now be ${value}, because of longer waits or fewer samples`;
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
  return mean(high) - mean(low) > STANDARD_ERRORS * Math.sqrt(variance / high.length + variance / low.length);
}

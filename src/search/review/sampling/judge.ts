import { maxOf, minOf, unique } from '../../../base/collections/lists.ts';
import { classifyDifference, type DifferenceClass } from '../../../results/history/statistics/difference.ts';
import {
  getEstimatedValue,
  getValue,
  listReviewedValues,
  type CaseSample,
  type ReviewedValue,
  type SampleContent,
} from './sample.ts';

export interface JudgeSettings {
  /** The number of samples with a value that each side needs. */
  readonly minSamples: number;
  /** The share by which two worst cases may differ. */
  readonly tolerance: number;
  readonly predicted?: ConfirmedByPrediction | undefined;
}

/** The differences of a case that the prediction test has confirmed, by the key of the value. */
export type ConfirmedByPrediction = ReadonlyMap<string, { readonly hasRisen: boolean; readonly pValue: number }>;

/** A value whose worst cases differ by more than the tolerance. */
export interface ValueDifference {
  readonly of: ReviewedValue;
  readonly change: 'worse' | 'better' | 'changed';
  /** The worst case of each side. */
  readonly old: number;
  readonly new: number;
  /** True if the new side is higher, on the scale of `toBadness`. */
  readonly hasRisen: boolean;
  /** The worst case of the lower side, on that scale. */
  readonly lowWorst: number;
  /** The values of the higher side that exceed it, in the rounds in which both sides have a value. */
  readonly exceeding: readonly number[];
  /** True if that is so in every round. */
  readonly isSeparated: boolean;
  /** It is 1 unless a prediction has confirmed the difference. */
  readonly pValue: number;
  readonly isConfirmed: boolean;
  /** Set if only the estimates differ. */
  readonly isEstimated?: true;
  /** Set if the resolution of a measure can explain the difference. It is then never confirmed. */
  readonly isUnresolved?: true;
}

export interface CaseJudgement {
  readonly differences: readonly ValueDifference[];
  /** The reasons why values are missing. */
  readonly gaps: readonly string[];
}

/** Returns the values of the old side, one for each sample, or undefined to leave the value out. */
export type OldValues = (of: ReviewedValue) => readonly (number | null)[] | undefined;

type SideValues = Readonly<Record<'old' | 'new', readonly (number | null)[]>>;

/** One lost packet more or less is no difference. */
const RESOLUTIONS_PER_DIFFERENCE = 2.5;
/** All nodes share one simulated processor, so shorter times say little about real routers. */
const MIN_TOLERATED_OUTAGE_MS = 100;

/**
 * Applies the shared rule for a difference. The tolerance of an outage has a floor that covers its resolution. chaos
 * chooses the rate of hundreds of flows, and one packet more in any of them would otherwise leave a review open.
 */
function classifyRise(low: number, high: number, of: ReviewedValue, tolerance: number): DifferenceClass {
  if (high <= low) return 'same';
  return classifyDifference(
    high - low,
    of.type === 'measure'
      ? { tolerance: tolerance * Math.abs(low), resolution: of.resolution }
      : { tolerance: getToleratedLimit(low, of, tolerance) - low, resolution: 0 },
  );
}

/** Returns the highest value of a single sample that agrees with this one. */
export function getToleratedLimit(value: number, of: ReviewedValue, tolerance: number): number {
  const least = of.type === 'outage' ? getToleratedOutageMs(of.resolution) : RESOLUTIONS_PER_DIFFERENCE * of.resolution;
  return value + Math.max(least, tolerance * Math.abs(value));
}

/** Returns the change of an outage that is ignored, however short the outage is. */
export function getToleratedOutageMs(resolutionMs: number): number {
  return Math.max(MIN_TOLERATED_OUTAGE_MS, RESOLUTIONS_PER_DIFFERENCE * resolutionMs);
}

/** Maps a value to a scale on which higher is worse. The mapping is its own inverse. */
export function toBadness(value: number, { better, unit }: ReviewedValue): number {
  if (better !== 'higher') return value;
  return unit === '%' ? 100 - value : -value;
}

/** Compares the worst cases of the two sides. */
export function judgeCase(
  samples: Readonly<Record<'old' | 'new', readonly CaseSample[]>>,
  settings: JudgeSettings,
  getOldValues?: OldValues,
): CaseJudgement {
  const differences: ValueDifference[] = [];
  const gaps = [...findSampleGaps(samples, settings.minSamples)];
  for (const of of listReviewedValues([...samples.old, ...samples.new])) {
    const read = (get: typeof getEstimatedValue): SideValues | undefined => {
      const old = getOldValues ? getOldValues(of) : samples.old.map((sample) => get(sample, of));
      return old && { old, new: samples.new.map((sample) => get(sample, of)) };
    };
    const [values, estimated] = [read(getValue), read(getEstimatedValue)];
    if (values === undefined || estimated === undefined) continue;
    const [oldKnown, newKnown] = [listKnown(values.old, of), listKnown(values.new, of)];
    const lacks = { old: oldKnown.length < settings.minSamples, new: newKnown.length < settings.minSamples };
    // A value that is unknown only on the new side could hide a regression.
    lacks.new ||= values.new.includes(null) && !values.old.includes(null);
    for (const side of ['new', 'old'] as const) {
      const unknown = samples[side].find((sample) => sample.problem === undefined && getValue(sample, of) === null);
      if (lacks[side] && unknown !== undefined) gaps.push(describeUnknownValue(of, unknown, ` in the ${side} lab`));
    }
    const difference = compareWorstCases(of, estimated, settings);
    if (difference === undefined) continue;
    // Estimates save rounds, but only a measured difference is reported.
    const measured = compareWorstCases(of, values, settings);
    if (measured?.change !== difference.change)
      differences.push({ ...difference, isConfirmed: false, isEstimated: true });
    else differences.push({ ...difference, old: measured.old, new: measured.new });
  }
  return { differences, gaps };
}

function listKnown(values: SideValues['old'], of: ReviewedValue): readonly number[] {
  return values.filter((value) => value !== null).map((value) => toBadness(value, of));
}

export function describeUnknownValue(of: ReviewedValue, { readings }: SampleContent, where: string): string {
  const detail = readings.get(of.key)?.detail;
  const question =
    of.type === 'measure'
      ? `${of.subject} has no exact value`
      : `it is unknown whether ${of.subject} was ${of.problem}`;
  return `${question}${where}${detail === undefined ? '' : ` (${detail})`}`;
}

function findSampleGaps(samples: Readonly<Record<'old' | 'new', readonly CaseSample[]>>, minSamples: number): string[] {
  const oldProblemCount = samples.old.filter(({ problem }) => problem !== undefined).length;
  return (['new', 'old'] as const).flatMap((side) => {
    const problems = samples[side].flatMap(({ problem }) => problem ?? []);
    const isEnough = samples[side].length - problems.length >= minSamples;
    if (isEnough && (side === 'old' || oldProblemCount > 0)) return [];
    return unique(problems).map((problem) => `a run of the ${side} lab has no result: ${problem}`);
  });
}

function compareWorstCases(
  of: ReviewedValue,
  values: SideValues,
  { tolerance, predicted }: JudgeSettings,
): ValueDifference | undefined {
  const [oldValues, newValues] = [listKnown(values.old, of), listKnown(values.new, of)];
  if (oldValues.length === 0 || newValues.length === 0) return undefined;
  const [oldWorst, newWorst] = [maxOf(oldValues), maxOf(newValues)];
  const hasRisen = newWorst > oldWorst;
  const [high, low] = hasRisen ? [values.new, values.old] : [values.old, values.new];
  const lowWorst = Math.min(oldWorst, newWorst);
  const highWorst = Math.max(oldWorst, newWorst);
  const rise = classifyRise(lowWorst, highWorst, of, tolerance);
  if (rise === 'same' || (of.better === 'role' && !hasRisen)) return undefined;
  // The worst cases of equal labs are often a sample or two apart. So little counts only if every round shows it.
  if (highWorst <= getToleratedLimit(lowWorst, of, tolerance) && minOf(listKnown(high, of)) <= lowWorst)
    return undefined;
  const isUnresolved = rise === 'unresolved';
  const paired = high.filter((_, round) => low[round] !== null);
  const exceeding = listKnown(paired, of).filter((value) => value > lowWorst + (isUnresolved ? 0 : of.resolution));
  const prediction = predicted?.get(of.key);
  const isPredicted = prediction?.hasRisen === hasRisen;
  const hasDirection = of.better === 'lower' || of.better === 'higher';
  return {
    of,
    change: hasDirection ? (hasRisen ? 'worse' : 'better') : 'changed',
    old: toBadness(oldWorst, of),
    new: toBadness(newWorst, of),
    hasRisen,
    ...(isUnresolved && { isUnresolved }),
    lowWorst,
    exceeding,
    isSeparated: exceeding.length === high.length,
    pValue: isPredicted ? prediction.pValue : 1,
    isConfirmed: isPredicted && !isUnresolved,
  };
}

export const CHANGE_ORDER: readonly ValueDifference['change'][] = ['worse', 'changed', 'better'];

/** Returns a confirmed difference with the most severe kind of change. */
export function findMainDifference({ differences }: CaseJudgement): ValueDifference | undefined {
  return CHANGE_ORDER.flatMap(
    (change) => differences.find((each) => each.isConfirmed && each.change === change) ?? [],
  )[0];
}

export function findWorstSample(samples: readonly CaseSample[], of: ReviewedValue): CaseSample | undefined {
  const getBadness = (sample: CaseSample): number => {
    const value = getValue(sample, of);
    return value === null ? -Infinity : toBadness(value, of);
  };
  return samples.reduce<CaseSample | undefined>(
    (worst, sample) => (worst === undefined || getBadness(sample) > getBadness(worst) ? sample : worst),
    undefined,
  );
}

import { sumBy } from '../../../base/collections/lists.ts';
import { getIndicatorKey, type Indicator } from '../lab/indicators.ts';
import type { ReviewRun, ScenarioDraft } from '../review-runner.ts';
import type { Side } from '../sides.ts';

/** Something that a review compares between the sides. */
export interface ReviewedValue {
  readonly key: string;
  /**
   * - outage: the time for which an indicator was violated, in ms. It is infinite if the violation did not end.
   * - event: 1 if something happened, such as a crash
   * - measure: a measure of the user's scenario
   */
  readonly type: 'outage' | 'event' | 'measure';
  readonly phase: 'steady' | 'failure' | 'recovery' | 'run';
  readonly subject: string;
  readonly problem: string;
  /** With 'neither', any change is reported. With 'role', only a rise is, because another role falls with it. */
  readonly better: 'lower' | 'higher' | 'neither' | 'role';
  /** The precision, in the unit of the value. */
  readonly resolution: number;
  readonly unit?: string;
  readonly indicator?: Indicator;
}

/** A period relative to the start of a failure, in ms. */
export type RelativeSpan = readonly [fromMs: number, toMs: number];

export interface ValueReading {
  readonly of: ReviewedValue;
  /** Null if the value is unknown. */
  readonly value: number | null;
  /** The shortest and the longest outage that fit the packets or samples. */
  readonly boundsMs?: readonly [low: number, high: number];
  /** The share of the indicator's flows that were down at the same time. Default: all. */
  readonly hitRatio?: number;
  readonly spans?: readonly RelativeSpan[];
  readonly detail?: string;
}

export interface SampleOrigin {
  readonly round: number;
  readonly seed: number;
  /** The times of the failure, if a search has chosen them. */
  readonly moment?: FailureMoment | undefined;
}

export interface FailureMoment {
  readonly atNs: number;
  readonly forNs: number;
}

/** The result of the search for the worst moment of a failure, or of its repair. */
export interface MomentFinding {
  /** By how much the outage may be longer at another moment. It is 0 if the search converged on the moment of this run. */
  readonly marginMs: number;
  /** The difference between the longest and the shortest outage of the moments that were tried. */
  readonly rangeMs: number;
  /** Such as '1 ms after a BGP keepalive from r1'. */
  readonly reason: string | undefined;
}

/** The result of one case on one side, with one seed. */
export interface CaseSample extends SampleOrigin {
  /** An outage or an event without a reading is 0, unless the sample has a problem. */
  readonly readings: ReadonlyMap<string, ValueReading>;
  /** The outages that flows would have had on another one of their equal-cost paths. They were not measured. */
  readonly estimates?: ReadonlyMap<string, ValueReading> | undefined;
  /** The reason why the sample has no values besides its readings. */
  readonly problem?: string | undefined;
  readonly search?: Readonly<Partial<Record<ReviewedValue['phase'], MomentFinding>>>;
  /** The settings of the lab that keep the flows of a pair on one path. */
  readonly unspread?: readonly string[];
  /** In an audit, describes the equal-cost next hops that are still missing at the end of the recovery. */
  readonly lostPaths?: string | undefined;
}

export type SampleContent = Omit<CaseSample, 'round' | 'seed'>;

/** The ID of the case without failures. */
export const STEADY_CASE = 'no failure';

/** One question of a review: the lab without failures, one failure, or one scenario of the user. */
export interface ReviewCase {
  readonly id: string;
  /** The sides on which the case can be tried. */
  readonly sides: readonly Side[];
  readonly samples: Record<Side, CaseSample[]>;
  /** Returns the scenario of a sample. It fails if a value exceeds its limit. */
  readonly draftScenario: (side: Side, origin: SampleOrigin, limits: readonly ValueLimit[]) => ScenarioDraft;
  readonly readRun: (side: Side, run: ReviewRun) => SampleContent;
}

export interface ValueLimit {
  readonly of: ReviewedValue;
  readonly limit: number;
}

export function getValue({ readings, problem }: SampleContent, { key, type }: ReviewedValue): number | null {
  const reading = readings.get(key);
  if (reading !== undefined) return reading.value;
  return problem !== undefined || type === 'measure' ? null : 0;
}

/** Returns the length of an outage within its window. It is finite for a permanent outage too. */
export function getViolatedMs({ spans = [] }: ValueReading): number {
  return sumBy(spans, ([fromMs, toMs]) => toMs - fromMs);
}

/** Like `getValue`, but returns the estimate if it is higher. */
export function getEstimatedValue(sample: CaseSample, of: ReviewedValue): number | null {
  const value = getValue(sample, of);
  return value === null ? null : Math.max(value, sample.estimates?.get(of.key)?.value ?? -Infinity);
}

/** Lists the values that have a reading or an estimate in any of these samples, each measure with its coarsest resolution. */
export function listReviewedValues(samples: readonly CaseSample[]): readonly ReviewedValue[] {
  const byKey = new Map<string, ReviewedValue>();
  for (const { readings, estimates } of samples) {
    for (const { of } of [...readings.values(), ...(estimates?.values() ?? [])]) {
      if (of.type !== 'measure' || of.resolution >= (byKey.get(of.key)?.resolution ?? 0)) byKey.set(of.key, of);
    }
  }
  return [...byKey.values()];
}

export function getOutageKey(indicator: Indicator, phase: ReviewedValue['phase']): string {
  return `${phase} ${getIndicatorKey(indicator)}`;
}

/** Returns the key that the outage of the same indicator has in another phase. Any other value keeps its key. */
export function getKeyInPhase({ key, indicator }: ReviewedValue, phase: ReviewedValue['phase']): string {
  return indicator === undefined ? key : getOutageKey(indicator, phase);
}

/** Identifies a value of one side. */
export function getSideKey(side: Side, valueKey: string): string {
  return `${side} ${valueKey}`;
}

export function toReadings(readings: readonly ValueReading[]): CaseSample['readings'] {
  return new Map(readings.map((reading) => [reading.of.key, reading]));
}

export function createEvent(subject: string, problem: string, phase: ReviewedValue['phase'] = 'run'): ReviewedValue {
  return {
    key: `${phase} ${subject} ${problem}`,
    type: 'event',
    phase,
    subject,
    problem,
    better: 'lower',
    resolution: 0,
  };
}

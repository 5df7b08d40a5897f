import type {
  DirectionState,
  ImpairRule,
  NetemSettings,
} from '../../desired-state/direction-state.ts';
import { NEUTRAL_NETEM } from '../../desired-state/direction-state.ts';
import { frameClassKey } from '../../desired-state/frame-class-key.ts';
import { addDelays, expectedNetemDelay, jitterVariance, type NetemDelay } from './netem-delay.ts';
import {
  BAND_MASK,
  markToBand,
  bandNetems,
  type SteeredState,
} from '../../desired-state/steering.ts';

/** What frames with one mark (steering.ts) meet on a direction. */
export interface TransitModel {
  readonly delay: NetemDelay;
  /** netem's own rate for them; 0: none */
  readonly rateBitPerSec: number;
  /** where frames overtake each other or go in slots, the delay of one says nothing */
  readonly isMeasurable: boolean;
}

/** What one fault asks of the frames that it means. */
export interface FaultTiming {
  readonly fault: string;
  /** the bit of its class in the mark; null: every frame */
  readonly bit: number | null;
  readonly delayNs: number;
  readonly jitterNs: number;
  /** of its own jitter */
  readonly varianceNs2: number;
  /** 0: none, or another fault asks for less */
  readonly rateBitPerSec: number;
}

/** What is expected of frames that enter a direction, as long as its impairments stay as they are. */
export interface ExpectedTransit {
  /** equal expectations have equal keys */
  readonly key: string;
  readonly whole: NetemDelay;
  /** what makes it so */
  readonly wholeNetem: NetemSettings;
  readonly byMark: ReadonlyMap<number, TransitModel>;
  readonly parts: readonly FaultTiming[];
  readonly link: LinkRate;
}

/** The token bucket at the end of a direction. */
export interface LinkRate {
  readonly rateBitPerSec: number;
  readonly burstBytes: number;
}

const cache = new WeakMap<readonly ImpairRule[], ExpectedTransit | null>();

/** undefined: nothing is asked of the direction that can be read from the times of frames */
export function expectedTransit(state: SteeredState, link: LinkRate): ExpectedTransit | undefined {
  // equal wants have the same rules (compose): a burst that comes and goes costs a look
  const cached = cache.get(state.impairs);
  if (cached === null) return undefined;
  if (cached?.key === cacheKey(state, link)) return cached;
  const found = computeExpectedTransit(state, link);
  cache.set(state.impairs, found ?? null);
  return found;
}

function cacheKey({ whole, steered, impairs }: SteeredState, link: LinkRate): string {
  return JSON.stringify([whole, steered.map(({ key, bit }) => [key, bit]), impairs, link]);
}

function computeExpectedTransit(state: SteeredState, link: LinkRate): ExpectedTransit | undefined {
  const parts = state.impairs.map((rule) => toFaultTiming(rule, state));
  const affectsTiming = ({ delayNs, rateBitPerSec }: FaultTiming): boolean =>
    delayNs > 0 || rateBitPerSec > 0;
  if (!parts.some(affectsTiming)) return undefined;
  const whole = expectedNetemDelay(state.whole);
  const byMark = new Map<number, TransitModel>([[0, toTransitModel(state.whole, NEUTRAL_NETEM)]]);
  const bands = bandNetems(state.steered);
  for (let mark = 1; mark <= BAND_MASK; mark++) {
    const band = bands.get(markToBand(mark));
    if (band !== undefined) byMark.set(mark, toTransitModel(state.whole, band));
  }
  const timingParts = parts.filter(affectsTiming);
  return {
    key: cacheKey(state, link),
    whole,
    wholeNetem: state.whole,
    byMark,
    parts: timingParts,
    link,
  };
}

function toTransitModel(whole: NetemSettings, band: NetemSettings): TransitModel {
  const netems = [whole, band];
  return {
    delay: addDelays(expectedNetemDelay(whole), expectedNetemDelay(band)),
    rateBitPerSec: band.rateBitPerSec,
    isMeasurable: netems.every(
      ({ reorderRatio, slotMaxNs }) => reorderRatio === 0 && slotMaxNs === 0,
    ),
  };
}

function toFaultTiming({ fault, match, impairment }: ImpairRule, state: SteeredState): FaultTiming {
  const { delayNs = 0, jitterNs = 0, distribution = 'uniform', rateBitPerSec = 0 } = impairment;
  const key = frameClassKey(match);
  const bit = state.steered.find((each) => each.key === key)?.bit ?? null;
  const minRate = key === '' ? state.rateBitPerSec : minClassRate(state, key);
  return {
    ...{ fault, bit, delayNs, jitterNs },
    varianceNs2: jitterNs > 0 ? jitterVariance({ jitterNs, distribution }) : 0,
    rateBitPerSec: rateBitPerSec === minRate ? rateBitPerSec : 0,
  };
}

/** Of what is asked for a class, netem does the least. */
function minClassRate({ impairs }: DirectionState, classKey: string): number {
  const classRules = impairs.filter(({ match }) => frameClassKey(match) === classKey);
  return Math.min(...classRules.flatMap(({ impairment }) => impairment.rateBitPerSec ?? []));
}

/** The frames with this mark are among those that the fault means. */
export function appliesToMark({ bit }: FaultTiming, mark: number): boolean {
  return bit === null || (mark & (1 << bit)) !== 0;
}

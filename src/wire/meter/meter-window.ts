import {
  appliesToMark,
  type FaultTiming,
  type ExpectedTransit,
  type LinkRate,
  type TransitModel,
} from './expected-transit.ts';
import { expectedBlockedDelay } from './netem-delay.ts';
import { BAND_MASK } from '../../desired-state/steering.ts';

/** A frame where it left a direction. */
export interface FrameDeparture {
  readonly tNs: number;
  /** the beginning of it: equal frames cannot be told apart */
  readonly key: string;
  readonly bytes: number;
  readonly mark: number;
}

/** What was expected of frames that entered from then on. */
export interface TransitEpoch {
  readonly fromNs: number;
  readonly untilNs: number;
  readonly expected: ExpectedTransit | undefined;
}

/** What is made of the frames. */
export interface MeterSink {
  /** a frame of a fault passed */
  countFrame(part: FaultTiming): void;
  /** `weight`: by how much of a longer delay a frame like this is later, 1 where nothing held it up */
  delay(part: FaultTiming, residualNs: number, varianceNs2: number, weight: number): void;
  rate(part: FaultTiming, bytes: number, ns: number): void;
  /** the window is over */
  close(): void;
}

interface FrameArrival {
  readonly tNs: number;
  count: number;
}

/** A frame that leaves by its own time less often than this tells too little. */
const MIN_UNBLOCKED_PROBABILITY = 0.05;
/** A timer that is late gives the bucket tokens; within this a frame counts as one that waited for them. */
const TIMER_LATENESS_NS = 1e6;

/**
 * Frames of one direction in an interval of time, where they entered and where they left: how late each is, where
 * nothing but the impairments can have held it up.
 */
export class MeterWindow {
  /** frames that entered before it may have twins that entered before the window did */
  readonly #samplesFromNs: number;
  readonly #entered = new Map<string, FrameArrival>();
  readonly #left: FrameDeparture[] = [];
  readonly #departureCounts = new Map<string, number>();

  constructor(samplesFromNs: number) {
    this.#samplesFromNs = samplesFromNs;
  }

  entered(tNs: number, key: string): void {
    const arrival = this.#entered.get(key);
    if (arrival === undefined) this.#entered.set(key, { tNs, count: 1 });
    else arrival.count++;
  }

  left(frame: FrameDeparture): void {
    this.#left.push(frame);
    this.#departureCounts.set(frame.key, (this.#departureCounts.get(frame.key) ?? 0) + 1);
  }

  /** @param epochs in order of time, not overlapping */
  evaluate(epochs: readonly TransitEpoch[], sink: MeterSink): void {
    const extractor = new SampleExtractor(epochs, sink, this.#samplesFromNs);
    for (const frame of this.#left) extractor.process(frame, this.#enteredAt(frame.key));
    sink.close();
  }

  /** undefined: it was not seen, or it has a twin */
  #enteredAt(key: string): number | undefined {
    const entered = this.#entered.get(key);
    return entered?.count === 1 && this.#departureCounts.get(key) === 1 ? entered.tNs : undefined;
  }
}

class SampleExtractor {
  readonly #epochs: readonly TransitEpoch[];
  readonly #sink: MeterSink;
  readonly #samplesFromNs: number;
  #lastLeftNs = -Infinity;
  readonly #lastByMark = new Map<number, number>();
  /** tokens that the link's bucket has at least; it may have been empty when the window began */
  #tokens = 0;
  #tokensAtNs: number | undefined;
  #link: LinkRate | undefined;
  #waitedOnLink = false;
  readonly #waitedInBand = new Set<number>();

  constructor(epochs: readonly TransitEpoch[], sink: MeterSink, samplesFromNs: number) {
    this.#epochs = epochs;
    this.#sink = sink;
    this.#samplesFromNs = samplesFromNs;
  }

  process(frame: FrameDeparture, enteredNs: number | undefined): void {
    const mark = frame.mark & BAND_MASK;
    const atDeparture = this.#epochAt(frame.tNs);
    const hadTokens = this.#spendTokens(frame, atDeparture?.link);
    const expected = enteredNs === undefined ? undefined : this.#epochAt(enteredNs);
    const transit = expected?.byMark.get(mark);
    if (enteredNs !== undefined && expected !== undefined && transit !== undefined) {
      if (enteredNs >= this.#samplesFromNs) {
        for (const part of timingsForMark(expected, mark)) this.#sink.countFrame(part);
        if (hadTokens) this.#readDelay(frame, enteredNs, expected, transit);
      }
      this.#readRates(frame, enteredNs, transit, atDeparture);
    } else {
      this.#waitedOnLink = false;
      this.#waitedInBand.delete(mark);
    }
    this.#lastLeftNs = frame.tNs;
    this.#lastByMark.set(mark, frame.tNs);
  }

  #epochAt(ns: number): ExpectedTransit | undefined {
    return this.#epochs.findLast(({ fromNs, untilNs }) => fromNs <= ns && ns <= untilNs)?.expected;
  }

  /** Had the link's bucket more than enough for this frame? Then the link did not hold it up. */
  #spendTokens({ tNs, bytes }: FrameDeparture, link: LinkRate | undefined): boolean {
    if (link?.rateBitPerSec !== this.#link?.rateBitPerSec) {
      this.#link = link;
      this.#tokens = 0;
      this.#tokensAtNs = undefined;
    }
    if (link === undefined) return false;
    const bytesPerNs = link.rateBitPerSec / 8e9;
    const sinceNs = this.#tokensAtNs === undefined ? 0 : tNs - this.#tokensAtNs;
    const tokens = Math.min(link.burstBytes, this.#tokens + bytesPerNs * sinceNs);
    this.#tokens = Math.max(0, tokens - bytes);
    this.#tokensAtNs = tNs;
    return tokens >= bytes + Math.min(link.burstBytes / 2, bytesPerNs * TIMER_LATENESS_NS);
  }

  /**
   * netem keeps the order of frames: what is expected of one that the frame before it may hold up is the later of both
   * their times. What held it up was known before its own delay was drawn, so what is off is chance, or the delay.
   */
  #readDelay(
    frame: FrameDeparture,
    enteredNs: number,
    expected: ExpectedTransit,
    transit: TransitModel,
  ): void {
    const mark = frame.mark & BAND_MASK;
    const { delay, isMeasurable: isReadable, rateBitPerSec } = transit;
    if (!isReadable) return;
    const previousLeftNs =
      mark === 0 ? this.#lastLeftNs : (this.#lastByMark.get(mark) ?? -Infinity);
    if (mark === 0 && previousLeftNs > enteredNs + delay.minNs) {
      this.#readBlockedDelay(frame, enteredNs, expected, previousLeftNs - enteredNs);
      return;
    }
    if (previousLeftNs > enteredNs + delay.minNs) return;
    if (expected.whole.maxNs > 0 && this.#lastLeftNs > enteredNs + expected.whole.minNs) return;
    const serializationNs = rateBitPerSec > 0 ? (frame.bytes * 8e9) / rateBitPerSec : 0;
    const residualNs = frame.tNs - enteredNs - delay.meanNs - serializationNs;
    for (const part of timingsForMark(expected, mark)) {
      if (part.delayNs > 0) this.#sink.delay(part, residualNs, delay.varianceNs2, 1);
    }
  }

  #readBlockedDelay(
    frame: FrameDeparture,
    enteredNs: number,
    { wholeNetem, parts }: ExpectedTransit,
    heldNs: number,
  ): void {
    const {
      meanNs,
      varianceNs2,
      unblockedProbability: free,
    } = expectedBlockedDelay(wholeNetem, heldNs);
    if (free < MIN_UNBLOCKED_PROBABILITY) return;
    const residualNs = frame.tNs - enteredNs - meanNs;
    for (const part of parts) {
      if (part.bit === null && part.delayNs > 0)
        this.#sink.delay(part, residualNs, varianceNs2, free);
    }
  }

  /** Frames that were there before the one before them left: what is between them is the rate. */
  #readRates(
    frame: FrameDeparture,
    enteredNs: number,
    transit: TransitModel,
    atDeparture: ExpectedTransit | undefined,
  ): void {
    const mark = frame.mark & BAND_MASK;
    const readyNs = enteredNs + transit.delay.maxNs;
    const inBand = transit.rateBitPerSec > 0;
    const waitedOnLink = !inBand && readyNs <= this.#lastLeftNs;
    const behindNs = this.#lastByMark.get(mark) ?? -Infinity;
    const waitedInBand = inBand && readyNs <= behindNs;
    for (const part of atDeparture === undefined ? [] : timingsForMark(atDeparture, mark)) {
      if (part.rateBitPerSec === 0) continue;
      if (part.bit === null && waitedOnLink && this.#waitedOnLink)
        this.#sink.rate(part, frame.bytes, frame.tNs - this.#lastLeftNs);
      if (part.bit !== null && waitedInBand && this.#waitedInBand.has(mark))
        this.#sink.rate(part, frame.bytes, frame.tNs - behindNs);
    }
    // of the first that waits it is not known how many tokens were left: it begins a run when it lacked some
    const link = atDeparture?.link.rateBitPerSec ?? 0;
    const lackedTokens = (frame.tNs - this.#lastLeftNs) * link >= frame.bytes * 4e9;
    this.#waitedOnLink = waitedOnLink && (this.#waitedOnLink || lackedTokens);
    if (waitedInBand) this.#waitedInBand.add(mark);
    else this.#waitedInBand.delete(mark);
  }
}

function timingsForMark({ parts }: ExpectedTransit, mark: number): readonly FaultTiming[] {
  return parts.filter((part) => appliesToMark(part, mark));
}

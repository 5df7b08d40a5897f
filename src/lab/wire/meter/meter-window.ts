import { increment } from '../../../base/collections/maps.ts';
import {
  appliesToMark,
  getTransmissionNs,
  type FaultTiming,
  type ExpectedTransit,
  type LinkRate,
  type TransitModel,
} from './expected-transit.ts';
import { expectedBlockedDelay } from './netem-delay.ts';
import { TIMER_LATENESS_NS } from '../queue/qdisc-tree.ts';
import { BAND_MASK } from '../../../model/desired-state/steering.ts';

/** A frame that was captured when it left a link direction. */
export interface FrameDeparture {
  readonly tNs: number;
  /** Derived from the frame's first bytes, so identical frames have the same key. */
  readonly key: string;
  readonly bytes: number;
  readonly mark: number;
}

/** A period, and the expected timing of the frames that entered during it. */
export interface TransitEpoch {
  readonly fromNs: number;
  readonly untilNs: number;
  readonly expected: ExpectedTransit | undefined;
}

/** Receives the samples of a window. */
export interface MeterSink {
  /** Counts a frame that the fault applied to. */
  countFrame(timing: FaultTiming): void;
  /**
   * Adds a delay sample. `weight` is the probability that the frame did not wait behind an earlier frame.
   */
  delay(timing: FaultTiming, residualNs: number, varianceNs2: number, weight: number): void;
  /** Adds a rate sample: a queued frame that left `gapNs` after the previous frame. */
  rate(timing: FaultTiming, bytes: number, gapNs: number): void;
  endWindow(): void;
}

interface FrameArrival {
  readonly tNs: number;
  count: number;
}

/**
 * A frame that very probably waited behind the previous frame says little about the delay. It is sampled only if the
 * probability that it did not wait is at least this value.
 */
const MIN_UNBLOCKED_PROBABILITY = 0.05;
/** After a shorter pause, a frame may have waited for the previous frame. */
const MIN_IDLE_NS = 100e3;

/**
 * Collects the frames that enter and leave one link direction during a time window, and turns them into delay and rate
 * samples. A frame gives a delay sample only if nothing except the faults can have delayed it.
 */
export class MeterWindow {
  /** Earlier frames are not sampled, because identical frames may have entered before the window opened. */
  readonly #samplesFromNs: number;
  readonly #arrivals = new Map<string, FrameArrival>();
  readonly #departures: FrameDeparture[] = [];
  readonly #departureCounts = new Map<string, number>();

  constructor(samplesFromNs: number) {
    this.#samplesFromNs = samplesFromNs;
  }

  recordArrival(tNs: number, key: string): void {
    const arrival = this.#arrivals.get(key);
    if (arrival === undefined) this.#arrivals.set(key, { tNs, count: 1 });
    else arrival.count++;
  }

  recordDeparture(frame: FrameDeparture): void {
    this.#departures.push(frame);
    increment(this.#departureCounts, frame.key);
  }

  /** @param epochs sorted by time, without overlap */
  evaluate(epochs: readonly TransitEpoch[], sink: MeterSink): void {
    const extractor = new SampleExtractor(epochs, sink, this.#samplesFromNs);
    for (const frame of this.#departures) extractor.process(frame, this.#findArrivalNs(frame.key));
    sink.endWindow();
  }

  /** Returns undefined if the frame's arrival was not seen, or if its key is not unique. */
  #findArrivalNs(key: string): number | undefined {
    const arrival = this.#arrivals.get(key);
    return arrival?.count === 1 && this.#departureCounts.get(key) === 1 ? arrival.tNs : undefined;
  }
}

/** Computes delay and rate samples from a window's frames, in the order in which they left the link. */
class SampleExtractor {
  readonly #epochs: readonly TransitEpoch[];
  readonly #sink: MeterSink;
  readonly #samplesFromNs: number;
  #lastDepartureNs = -Infinity;
  readonly #lastDepartureNsByMark = new Map<number, number>();
  /** A lower bound for the tokens in the link's bucket, which may have been empty when the window opened. */
  #tokens = 0;
  #tokensAtNs: number | undefined;
  #linkRate: LinkRate | undefined;
  /** The periods in which the line took no further frame. */
  readonly #busySpans: { readonly fromNs: number; readonly toNs: number }[] = [];
  #waitedOnLink = false;
  readonly #waitedInBand = new Set<number>();

  constructor(epochs: readonly TransitEpoch[], sink: MeterSink, samplesFromNs: number) {
    this.#epochs = epochs;
    this.#sink = sink;
    this.#samplesFromNs = samplesFromNs;
  }

  process(frame: FrameDeparture, arrivalNs: number | undefined): void {
    const mark = frame.mark & BAND_MASK;
    const atDeparture = this.#epochAt(frame.tNs);
    const hadTokens = this.#spendTokens(frame, atDeparture?.linkRate);
    const expected = arrivalNs === undefined ? undefined : this.#epochAt(arrivalNs);
    const transit = expected?.byMark.get(mark);
    if (arrivalNs !== undefined && expected !== undefined && transit !== undefined) {
      if (arrivalNs >= this.#samplesFromNs) {
        for (const timing of timingsForMark(expected, mark)) this.#sink.countFrame(timing);
        const { linkRate } = expected;
        const start = { ...frame, tNs: frame.tNs - getTransmissionNs(linkRate, frame.bytes, mark) };
        const isUsable = start.tNs === frame.tNs ? hadTokens : this.#isStartUsable(start, arrivalNs, expected);
        if (isUsable && this.#hasSameRateSince(arrivalNs, frame))
          this.#sampleDelay(start, arrivalNs, expected, transit);
      }
      this.#sampleRates(frame, arrivalNs, transit, atDeparture);
    } else {
      this.#waitedOnLink = false;
      this.#waitedInBand.delete(mark);
    }
    if (atDeparture?.linkRate.stage === 'transmitter') {
      const toNs = frame.tNs - TIMER_LATENESS_NS;
      this.#busySpans.push({ fromNs: toNs - getTransmissionNs(atDeparture.linkRate, frame.bytes, mark), toNs });
    }
    this.#lastDepartureNs = frame.tNs;
    this.#lastDepartureNsByMark.set(mark, frame.tNs);
  }

  #epochAt(ns: number): ExpectedTransit | undefined {
    return this.#epochs.findLast(({ fromNs, untilNs }) => fromNs <= ns && ns <= untilNs)?.expected;
  }

  /** A frame that is in flight when the rate changes has an unknown transmission time. */
  #hasSameRateSince(sinceNs: number, frame: FrameDeparture): boolean {
    const [first, ...others] = this.#epochs
      .filter(({ fromNs, untilNs }) => fromNs <= frame.tNs && sinceNs <= untilNs)
      .map(({ expected }) => expected?.linkRate);
    return others.every((rate) => rate?.rateBitPerSec === first?.rateBitPerSec && rate?.stage === first?.stage);
  }

  /**
   * Returns whether the start of a transmission shows the frame's delay, because the line was free. With jitter, this
   * would select the long delays. `#sampleBlockedDelay` accounts for the wait of those frames instead.
   */
  #isStartUsable({ tNs, mark }: FrameDeparture, arrivalNs: number, { allFramesDelay }: ExpectedTransit): boolean {
    const wasLineFree = tNs - this.#lastDepartureNs > MIN_IDLE_NS;
    if ((mark & BAND_MASK) === 0) return wasLineFree || allFramesDelay.varianceNs2 > 0;
    // The delay of a traffic class also begins only when the line is free.
    const busy = this.#busySpans.findLast(({ fromNs }) => fromNs <= arrivalNs + allFramesDelay.maxNs);
    return wasLineFree && (busy === undefined || busy.toNs < arrivalNs + allFramesDelay.minNs);
  }

  /**
   * Takes the frame's tokens. Returns true if the bucket had more than enough, which means that the rate limit did not
   * delay the frame.
   */
  #spendTokens({ tNs, bytes }: FrameDeparture, link: LinkRate | undefined): boolean {
    if (link?.rateBitPerSec !== this.#linkRate?.rateBitPerSec) {
      this.#linkRate = link;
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
   * Takes a delay sample. Because netem preserves order, a frame is expected to leave at its own time or after the
   * previous frame, whichever is later. The previous frame's time was fixed before this frame's delay was drawn, so the
   * residual is unbiased.
   */
  #sampleDelay(frame: FrameDeparture, arrivalNs: number, expected: ExpectedTransit, transit: TransitModel): void {
    const mark = frame.mark & BAND_MASK;
    const { delay, isMeasurable, rateBitPerSec } = transit;
    if (!isMeasurable) return;
    const previousDepartureNs =
      mark === 0 ? this.#lastDepartureNs : (this.#lastDepartureNsByMark.get(mark) ?? -Infinity);
    if (previousDepartureNs > arrivalNs + delay.minNs) {
      if (mark === 0) this.#sampleBlockedDelay(frame, arrivalNs, expected, previousDepartureNs - arrivalNs);
      return;
    }
    // A constant permanent delay makes no frame wait behind another.
    const { allFramesDelay, linkDelay } = expected;
    if (allFramesDelay.maxNs > linkDelay.minNs && this.#lastDepartureNs > arrivalNs + allFramesDelay.minNs) return;
    const serializationNs = rateBitPerSec > 0 ? (frame.bytes * 8e9) / rateBitPerSec : 0;
    const residualNs = frame.tNs - arrivalNs - delay.meanNs - serializationNs;
    for (const timing of timingsForMark(expected, mark)) {
      if (timing.delayNs > 0) this.#sink.delay(timing, residualNs, delay.varianceNs2, 1);
    }
  }

  #sampleBlockedDelay(
    frame: FrameDeparture,
    arrivalNs: number,
    { allFramesNetem, timings }: ExpectedTransit,
    blockedNs: number,
  ): void {
    const { meanNs, varianceNs2, unblockedProbability } = expectedBlockedDelay(allFramesNetem, blockedNs);
    if (unblockedProbability < MIN_UNBLOCKED_PROBABILITY) return;
    const residualNs = frame.tNs - arrivalNs - meanNs;
    for (const timing of timings) {
      if (timing.markBit === null && timing.delayNs > 0)
        this.#sink.delay(timing, residualNs, varianceNs2, unblockedProbability);
    }
  }

  /**
   * Takes rate samples from frames that were ready before the previous frame left. The gap between such frames shows
   * the rate.
   */
  #sampleRates(
    frame: FrameDeparture,
    arrivalNs: number,
    transit: TransitModel,
    atDeparture: ExpectedTransit | undefined,
  ): void {
    const mark = frame.mark & BAND_MASK;
    const readyNs = arrivalNs + transit.delay.maxNs;
    const inBand = transit.rateBitPerSec > 0;
    // A late timer must not look like a queue.
    const waitedOnLink = !inBand && readyNs + TIMER_LATENESS_NS <= this.#lastDepartureNs;
    const rateSetNs = atDeparture?.linkRate.stage === 'queue' ? arrivalNs : this.#lastDepartureNs - TIMER_LATENESS_NS;
    const previousInBandNs = this.#lastDepartureNsByMark.get(mark) ?? -Infinity;
    const waitedInBand = inBand && readyNs <= previousInBandNs;
    for (const timing of atDeparture === undefined ? [] : timingsForMark(atDeparture, mark)) {
      if (timing.rateBitPerSec === 0) continue;
      if (timing.markBit === null && waitedOnLink && this.#waitedOnLink && this.#hasSameRateSince(rateSetNs, frame))
        this.#sink.rate(timing, frame.bytes, frame.tNs - this.#lastDepartureNs);
      if (timing.markBit !== null && waitedInBand && this.#waitedInBand.has(mark))
        this.#sink.rate(timing, frame.bytes, frame.tNs - previousInBandNs);
    }
    // The token level is unknown for the first queued frame, so a burst starts only with a frame that clearly lacked
    // tokens.
    const linkBitPerSec = atDeparture?.linkRate.rateBitPerSec ?? 0;
    // True if the gap is at least half of the frame's transmission time: 8 bits per byte * 1e9 ns per second / 2.
    const lackedTokens = (frame.tNs - this.#lastDepartureNs) * linkBitPerSec >= frame.bytes * 4e9;
    this.#waitedOnLink = waitedOnLink && (this.#waitedOnLink || lackedTokens);
    if (waitedInBand) this.#waitedInBand.add(mark);
    else this.#waitedInBand.delete(mark);
  }
}

function timingsForMark({ timings }: ExpectedTransit, mark: number): readonly FaultTiming[] {
  return timings.filter((timing) => appliesToMark(timing, mark));
}

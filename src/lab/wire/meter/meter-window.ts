import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { increment } from '../../../base/collections/maps.ts';
import {
  appliesToMark,
  getTransmissionNs,
  type FaultTiming,
  type ExpectedTransit,
  type LinkRate,
  type TransitModel,
} from './expected-transit.ts';
import type { DelaySample } from './estimators.ts';
import { expectedBlockedDelay } from './netem-delay.ts';
import { TIMER_LATENESS_NS } from '../queue/qdisc-tree.ts';
import { BAND_MASK } from '../../../model/desired-state/steering.ts';
import type { TappedFrame } from '../../../base/linux/packet/frame-tap.ts';

/** A frame that was captured when it left a link direction. */
export type FrameDeparture = Pick<TappedFrame, 'tNs' | 'key' | 'bytes' | 'mark'>;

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
  delay(timing: FaultTiming, sample: DelaySample): void;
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
/** A frame also gives a jitter sample if the probability that it did not wait is above this value. */
const FREE_PROBABILITY = 0.999;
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
  readonly #arrivalTimes: number[] = [];
  readonly #departures: FrameDeparture[] = [];
  readonly #departureCounts = new Map<string, number>();

  constructor(samplesFromNs: number) {
    this.#samplesFromNs = samplesFromNs;
  }

  recordArrival(tNs: number, key: string): void {
    this.#arrivalTimes.push(tNs);
    const arrival = this.#arrivals.get(key);
    if (arrival === undefined) this.#arrivals.set(key, { tNs, count: 1 });
    else arrival.count++;
  }

  recordDeparture(frame: FrameDeparture): void {
    this.#departures.push(frame);
    increment(this.#departureCounts, frame.key);
  }

  /** @param epochs sorted by time, without overlap */
  evaluate(epochs: readonly TransitEpoch[], sink: MeterSink, closedNs = Infinity): void {
    const span = { fromNs: this.#samplesFromNs, toNs: closedNs };
    const extractor = new SampleExtractor(epochs, sink, span, this.#arrivalTimes);
    for (const frame of this.#departures) extractor.process(frame, this.#findArrivalNs(frame));
    sink.endWindow();
  }

  /** Returns undefined if the frame's arrival was not seen, or if its key is not unique. */
  #findArrivalNs({ key, tNs }: FrameDeparture): number | undefined {
    const arrival = this.#arrivals.get(key);
    return arrival?.count === 1 && arrival.tNs <= tNs && this.#departureCounts.get(key) === 1 ? arrival.tNs : undefined;
  }
}

/** Computes delay and rate samples from a window's frames, in the order in which they left the link. */
class SampleExtractor {
  readonly #epochs: readonly TransitEpoch[];
  readonly #sink: MeterSink;
  readonly #span: TimeSpan;
  /** The arrival times at which an earlier frame may still have delayed a frame in the netem for all frames. */
  readonly #crowdedTimes = new Set<number>();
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

  constructor(epochs: readonly TransitEpoch[], sink: MeterSink, span: TimeSpan, arrivalTimes: readonly number[]) {
    this.#epochs = epochs;
    this.#sink = sink;
    this.#span = span;
    let clearNs = -Infinity;
    for (const ns of arrivalTimes) {
      const { minNs = 0, maxNs = 0 } = this.#epochAt(ns)?.allFramesDelay ?? {};
      if (clearNs > ns + minNs) this.#crowdedTimes.add(ns);
      clearNs = Math.max(clearNs, ns + maxNs);
    }
  }

  process(frame: FrameDeparture, arrivalNs: number | undefined): void {
    const mark = frame.mark & BAND_MASK;
    const atDeparture = this.#epochAt(frame.tNs);
    const hadTokens = this.#spendTokens(frame, atDeparture?.linkRate);
    const expected = arrivalNs === undefined ? undefined : this.#epochAt(arrivalNs);
    const transit = expected?.byMark.get(mark);
    if (arrivalNs !== undefined && expected !== undefined && transit !== undefined) {
      if (arrivalNs >= this.#span.fromNs) {
        for (const timing of timingsForMark(expected, mark)) this.#sink.countFrame(timing);
        const { linkRate } = expected;
        const start = { ...frame, tNs: frame.tNs - getTransmissionNs(linkRate, frame.bytes, mark) };
        const isUsable = start.tNs === frame.tNs ? hadTokens : this.#isStartUsable(start, arrivalNs, expected);
        // The frames that are in flight at the end have the long delays, so all frames of that time are left out.
        const latestNs = Math.max(frame.tNs, arrivalNs + transit.delay.maxNs + frame.tNs - start.tNs);
        if (isUsable && latestNs <= this.#span.toNs && this.#isSteady(arrivalNs, latestNs, mark, expected))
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

  #listExpected(fromNs: number, toNs: number): readonly (ExpectedTransit | undefined)[] {
    return this.#epochs.filter((each) => each.fromNs <= toNs && fromNs <= each.untilNs).map(({ expected }) => expected);
  }

  /** A frame that is in flight when the rate changes has an unknown transmission time. */
  #hasSameRate(fromNs: number, toNs: number): boolean {
    const [first, ...others] = this.#listExpected(fromNs, toNs).map((expected) => expected?.linkRate);
    return others.every((rate) => rate?.rateBitPerSec === first?.rateBitPerSec && rate?.stage === first?.stage);
  }

  /** Returns whether no change can have affected a frame in flight. Its class and slots act after its first delay. */
  #isSteady(fromNs: number, toNs: number, mark: number, { allFramesDelay }: ExpectedTransit): boolean {
    const all = this.#listExpected(fromNs, toNs);
    if (mark !== 0 && allFramesDelay.maxNs > 0 && all.length > 1) return false;
    return this.#hasSameRate(fromNs, toNs) && all.every((expected) => expected?.byMark.get(mark)?.isMeasurable);
  }

  /**
   * Returns whether the start of a transmission shows the frame's delay, because the line was free. With jitter, this
   * would select the long delays. `#sampleDelay` accounts for the wait of those frames instead.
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
    const { delay, deviationNs, rateBitPerSec } = transit;
    // A frame of a traffic class is delayed further after it has blocked others, so its departure does not show their wait.
    const hasClasses = this.#epochs.some((epoch) => (epoch.expected?.byMark.size ?? 0) > 1);
    if (hasClasses && this.#crowdedTimes.has(arrivalNs)) return;
    const sharesLine = mark === 0 && (!hasClasses || expected.linkRate.stage !== 'none');
    const previousNs = sharesLine ? this.#lastDepartureNs : (this.#lastDepartureNsByMark.get(mark) ?? -Infinity);
    const blockedNs = previousNs - arrivalNs;
    const delayNs = frame.tNs - arrivalNs - (rateBitPerSec > 0 ? (frame.bytes * 8e9) / rateBitPerSec : 0);
    let sample: DelaySample = { delayNs, expected: delay, weight: 1, deviationNs };
    if (blockedNs > delay.minNs) {
      if (hasClasses) return;
      const { unblockedProbability, ...blocked } = expectedBlockedDelay(expected.allFramesNetem, blockedNs);
      if (unblockedProbability < MIN_UNBLOCKED_PROBABILITY) return;
      sample = { delayNs, expected: { ...delay, ...blocked, minNs: blockedNs }, weight: unblockedProbability };
      if (unblockedProbability > FREE_PROBABILITY) sample = { ...sample, deviationNs };
    }
    for (const timing of timingsForMark(expected, mark)) if (timing.delayNs > 0) this.#sink.delay(timing, sample);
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
      if (timing.markBit === null && waitedOnLink && this.#waitedOnLink && this.#hasSameRate(rateSetNs, frame.tNs))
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

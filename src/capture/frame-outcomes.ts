import { partitionPoint } from '../collections/partition-point.ts';
import type { Direction } from '../desired-state/desired-effect.ts';
import { FrameComments } from './frame-comments.ts';
import { InFlightFrames, hashFrame, type EnteredFrame } from './in-flight.ts';
import type { ActiveWireFaults, WireFaultTimeline } from './fault-timeline.ts';

/** A frame that was seen at one end of a wire. */
export interface WireFrameObservation {
  readonly tNs: number;
  readonly link: string;
  readonly direction: Direction;
  readonly leaves: boolean;
  readonly bytes: Uint8Array;
}

/** Where frames were not seen to wait, one that has not left by then is lost. */
const MAX_UNDELAYED_NS = 0.1e9;
/** what is less is no work of a fault: two steps of the warp clock */
const MIN_FAULT_DELAY_NS = 50e3;
/** beside the MTU: Ethernet header and two tags */
const HEADER_BYTES = 22;
/** Frames that have not left take memory: after so many, those that are overdue by this much are given up. */
const EXPIRY = { everyFrames: 1e6, overdueNs: 10e9 } as const;
/** A copy is close behind its original: so many of those are remembered, at least. */
const ORIGINALS_PER_GENERATION = 10_000;

/** One direction of a wire. */
class DirectionTracker {
  readonly inFlight: InFlightFrames = new InFlightFrames();
  /** how long frames take that are like no other, by the steps that delay them */
  readonly #typicalDelayNs = new Map<string, number>();
  #maxDelayNs = 0;
  /** frames that have left and may leave again, by content */
  #originals = { young: new Map<number, EnteredFrame>(), old: new Map<number, EnteredFrame>() };

  /** undefined: no frame has shown it */
  typicalDelayNs({ delaying }: ActiveWireFaults): number | undefined {
    return this.#typicalDelayNs.get(joinWithOr(delaying));
  }

  recordDelay({ delaying }: ActiveWireFaults, delayNs: number): void {
    const steps = joinWithOr(delaying);
    const usualNs = this.#typicalDelayNs.get(steps) ?? delayNs;
    this.#typicalDelayNs.set(steps, usualNs + (delayNs - usualNs) / 8);
    this.#maxDelayNs = Math.max(this.#maxDelayNs, delayNs);
  }

  /** After so long a frame that has not left is lost. */
  get lossTimeoutNs(): number {
    return Math.max(MAX_UNDELAYED_NS, 2 * this.#maxDelayNs);
  }

  rememberOriginal(entered: EnteredFrame): void {
    const { young } = this.#originals;
    young.set(entered.key, entered);
    if (young.size >= ORIGINALS_PER_GENERATION) this.#originals = { young: new Map(), old: young };
  }

  /** Each is copied at most once. */
  takeOriginal(key: number): EnteredFrame | undefined {
    const { young, old } = this.#originals;
    const original = young.get(key) ?? old.get(key);
    if (original !== undefined) for (const each of [young, old]) each.delete(key);
    return original;
  }
}

/**
 * What became of each frame, by what was seen at both ends of its wire. All frames are given twice in the same order: first to
 * `see`, then each is asked for by its number. A comment is on the frame where it entered if it did not leave, and otherwise
 * where it left; what no fault has touched has none.
 */
export class FrameOutcomes {
  readonly #faults: WireFaultTimeline;
  readonly #getMtu: (link: string) => number;
  readonly #trackers = new Map<string, DirectionTracker>();
  readonly #comments = new FrameComments();
  /** when frames may have left unseen, the earliest first */
  readonly #gaps: { readonly fromNs: number; readonly toNs: number }[] = [];
  #count = 0;
  #lastNs = -Infinity;

  constructor(faults: WireFaultTimeline, getMtu: (link: string) => number) {
    this.#faults = faults;
    this.#getMtu = getMtu;
  }

  add({ tNs, link, direction, leaves, bytes }: WireFrameObservation): void {
    const index = this.#count++;
    this.#lastNs = Math.max(this.#lastNs, tNs);
    const name = `${link} ${direction}`;
    const tracker = this.#trackers.get(name) ?? new DirectionTracker();
    this.#trackers.set(name, tracker);
    if (this.#count % EXPIRY.everyFrames === 0) this.#expireLost(tNs - EXPIRY.overdueNs);
    // a segment of this length may be cut up on its way: what leaves is not the same
    if (bytes.length > this.#getMtu(link) + HEADER_BYTES) return;
    const frame = {
      index,
      tNs,
      key: hashFrame(bytes),
      acting: this.#faults.at(link, direction, tNs),
    };
    if (leaves) this.#handleDeparture(tracker, frame, bytes);
    else tracker.inFlight.add(frame, bytes);
  }

  /** The capture had no room for some, since the last one that was seen. */
  lost(tNs: number): void {
    this.#gaps.push({ fromNs: this.#lastNs, toNs: tNs });
  }

  #handleDeparture(
    tracker: DirectionTracker,
    { index, tNs, key, acting: faults }: EnteredFrame,
    bytes: Uint8Array,
  ): void {
    const { inFlight } = tracker;
    // of frames that are all alike it is the one that took as long as others do
    const likelyNs = tNs - (tracker.typicalDelayNs(faults) ?? 0);
    const distanceNs = (frame?: EnteredFrame): number =>
      Math.abs((frame?.tNs ?? Infinity) - likelyNs);
    const same = inFlight.nearest(key, likelyNs);
    const original = tracker.takeOriginal(key);
    if (original !== undefined && distanceNs(original) < distanceNs(same)) {
      this.#comments.set(index, `duplicated by ${joinWithOr(original.acting.duplicating)}`);
      return;
    }
    const entered = same ?? inFlight.findCorruptedOriginal(bytes, likelyNs);
    if (entered === undefined) {
      if (faults.sending.length > 0)
        this.#comments.set(index, `injected by ${joinWithOr(faults.sending)}`);
      return;
    }
    inFlight.remove(entered);
    const { delaying, duplicating, corrupting } = entered.acting;
    const delayNs = tNs - entered.tNs;
    if (!inFlight.has(entered.key)) tracker.recordDelay(entered.acting, delayNs);
    if (duplicating.length > 0) tracker.rememberOriginal(entered);
    if (same === undefined) this.#comments.set(index, `corrupted by ${joinWithOr(corrupting)}`);
    else if (delaying.length > 0 && delayNs >= MIN_FAULT_DELAY_NS) {
      const isKnown = tracker.typicalDelayNs(entered.acting) !== undefined;
      this.#comments.set(index, `delayed by ${joinWithOr(delaying)}`, isKnown ? delayNs : 0);
    }
  }

  /** Those that should have left by then never will. */
  #expireLost(byNs: number): void {
    for (const tracker of this.#trackers.values()) {
      for (const { index, tNs, acting: faults } of tracker.inFlight.takeBefore(
        byNs - tracker.lossTimeoutNs,
      )) {
        const isSlow = faults.delaying.length > 0 && tracker.typicalDelayNs(faults) === undefined;
        const dueNs = tNs + Math.max(tracker.lossTimeoutNs, isSlow ? EXPIRY.overdueNs : 0);
        const gap = this.#gaps[partitionPoint(this.#gaps, ({ toNs }) => toNs >= tNs)];
        if (dueNs < (gap?.fromNs ?? this.#lastNs)) this.#comments.set(index, lostComment(faults));
      }
    }
  }

  /**
   * All have been seen.
   * @param endNs up to when the capture went on; default: its last frame
   */
  end(endNs: number = this.#lastNs): void {
    this.#lastNs = endNs;
    this.#expireLost(endNs);
    this.#trackers.clear();
  }

  /** @param index counted from 0, in the order in which they were seen */
  getComment(index: number): string | undefined {
    return this.#comments.get(index);
  }
}

function lostComment({ dropping }: ActiveWireFaults): string {
  return dropping.length === 0
    ? 'not delivered, although no fault was active on this link'
    : `dropped by ${joinWithOr(dropping)}`;
}

function joinWithOr(steps: readonly string[]): string {
  return steps.join(' or ');
}

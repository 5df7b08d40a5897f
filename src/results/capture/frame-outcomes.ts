import type { TimeSpan } from '../../base/collections/time-span.ts';
import { partitionPoint } from '../../base/collections/partition-point.ts';
import type { Direction, Impairment } from '../../model/desired-state/desired-effect.ts';
import { InFlightFrames, hashFrame, type EnteredFrame } from './in-flight-frames.ts';
import type { ActiveWireFaults, WireFaultTimeline } from './fault-timeline.ts';

const CHUNK_FRAMES = 2 ** 16;

/** Stores comments by frame index, in eight bytes per frame. There can be more frames than a Map can hold. */
class FrameComments {
  readonly #texts: (string | undefined)[] = [undefined];
  readonly #textIds = new Map<string, number>();
  /** Two values per frame: the ID of its text, and its delay in microseconds. */
  readonly #chunks: (Uint32Array | undefined)[] = [];

  /**
   * Stores the comment of a frame.
   * @param delayNs appended to the text, unless it is 0
   */
  set(index: number, text: string, delayNs = 0): void {
    const textId = this.#textIds.getOrInsertComputed(text, () => this.#texts.push(text) - 1);
    const chunk = (this.#chunks[Math.floor(index / CHUNK_FRAMES)] ??= new Uint32Array(2 * CHUNK_FRAMES));
    chunk.set([textId, Math.round(delayNs / 1e3)], 2 * (index % CHUNK_FRAMES));
  }

  get(index: number): string | undefined {
    const chunk = this.#chunks[Math.floor(index / CHUNK_FRAMES)];
    const offset = 2 * (index % CHUNK_FRAMES);
    const text = this.#texts[chunk?.[offset] ?? 0];
    const delayUs = chunk?.[offset + 1] ?? 0;
    return text === undefined || delayUs === 0 ? text : `${text}: ${delayUs / 1e3} ms`;
  }
}

/** A frame that was captured as it entered a link (before any fault) or as it left the link. */
export interface WireFrameObservation {
  readonly tNs: number;
  readonly link: string;
  readonly direction: Direction;
  readonly isLeaving: boolean;
  readonly bytes: Uint8Array;
}

/** The minimum time after which a frame that has not left its link counts as lost. */
const MIN_LOSS_TIMEOUT_NS = 0.1e9;
/** About two ticks of the warp clock (virtual time). A shorter delay is not caused by a fault. */
const MIN_FAULT_DELAY_NS = 50e3;
/** The allowance on top of the MTU for the Ethernet header and two tags. */
const MAX_FRAME_OVERHEAD_BYTES = 22;
/** Frames in flight use memory. At regular intervals, the frames that are long overdue are therefore declared lost. */
const EXPIRY_SWEEP = { everyFrames: 1e6, overdueNs: 10e9 } as const;
/**
 * The cache of frames that may be duplicated has two generations of this size. That is enough, because a duplicate
 * closely follows its original.
 */
const ORIGINALS_PER_GENERATION = 10_000;

/** Tracks the frames in one direction of a wire. */
class DirectionTracker {
  readonly inFlight: InFlightFrames = new InFlightFrames();
  /**
   * The moving average of the delay, keyed by the steps that cause it. A frame is measured only if no identical frame
   * is in flight.
   */
  readonly #typicalDelayNs = new Map<string, number>();
  #maxDelayNs: number;
  /** Frames that have left and may still be duplicated, keyed by content. */
  #originals = { young: new Map<number, EnteredFrame>(), old: new Map<number, EnteredFrame>() };

  readonly linkDelayNs: number;
  readonly isLinkLossy: boolean;
  readonly getFaultsAt: (tNs: number) => ActiveWireFaults;

  constructor(getFaultsAt: (tNs: number) => ActiveWireFaults, { delayNs = 0, lossRatio }: Impairment = {}) {
    this.getFaultsAt = getFaultsAt;
    this.linkDelayNs = delayNs;
    this.#maxDelayNs = delayNs;
    this.isLinkLossy = lossRatio !== undefined;
  }

  /** Returns undefined if no frame has been measured yet. */
  typicalDelayNs({ delaying }: ActiveWireFaults): number | undefined {
    return this.#typicalDelayNs.get(joinWithOr(delaying));
  }

  recordDelay({ delaying }: ActiveWireFaults, delayNs: number): void {
    const steps = joinWithOr(delaying);
    const typicalNs = this.#typicalDelayNs.get(steps) ?? delayNs;
    this.#typicalDelayNs.set(steps, typicalNs + (delayNs - typicalNs) / 8);
    this.#maxDelayNs = Math.max(this.#maxDelayNs, delayNs);
  }

  /** A frame that has not left after this time is lost. */
  get lossTimeoutNs(): number {
    return Math.max(MIN_LOSS_TIMEOUT_NS, 2 * this.#maxDelayNs);
  }

  rememberOriginal(entered: EnteredFrame): void {
    const { young } = this.#originals;
    young.set(entered.key, entered);
    if (young.size >= ORIGINALS_PER_GENERATION) this.#originals = { young: new Map(), old: young };
  }

  /** Removes and returns the original, because a frame is duplicated at most once. */
  takeOriginal(key: number): EnteredFrame | undefined {
    const { young, old } = this.#originals;
    const original = young.get(key) ?? old.get(key);
    if (original !== undefined) for (const each of [young, old]) each.delete(key);
    return original;
  }
}

/**
 * Determines whether each frame was dropped, delayed, duplicated, corrupted or injected, by comparing the captures at
 * both ends of its link. It needs two passes: first add all frames, then query their comments by index.
 * A lost frame is annotated where it entered, and any other frame where it left. Frames that no fault affected have no
 * comment.
 */
export class FrameOutcomes {
  readonly #faults: WireFaultTimeline;
  readonly #getMtu: (link: string) => number;
  readonly #propertiesByLink: ReadonlyMap<string, Impairment | undefined>;
  readonly #trackers = new Map<string, DirectionTracker>();
  readonly #comments = new FrameComments();
  /**
   * The periods in which the capture dropped frames, sorted by time. A frame may have left its link unnoticed during
   * such a period.
   */
  readonly #gaps: TimeSpan[] = [];
  #count = 0;
  #lastNs = -Infinity;

  constructor(
    faults: WireFaultTimeline,
    getMtu: (link: string) => number,
    links: readonly { readonly id: string; readonly properties?: Impairment }[] = [],
  ) {
    this.#propertiesByLink = new Map(links.map(({ id, properties }) => [id, properties]));
    this.#faults = faults;
    this.#getMtu = getMtu;
  }

  add({ tNs, link, direction, isLeaving, bytes }: WireFrameObservation): void {
    const index = this.#count++;
    this.#lastNs = Math.max(this.#lastNs, tNs);
    const tracker = this.#trackers.getOrInsertComputed(
      `${link} ${direction}`,
      () =>
        new DirectionTracker(
          (atNs) => this.#faults.getActiveFaults(link, direction, atNs),
          this.#propertiesByLink.get(link),
        ),
    );
    if (this.#count % EXPIRY_SWEEP.everyFrames === 0) this.#expireLost(tNs - EXPIRY_SWEEP.overdueNs);
    // An oversized packet may be segmented on the wire, so it cannot be matched with the frames that leave.
    if (bytes.length > this.#getMtu(link) + MAX_FRAME_OVERHEAD_BYTES) return;
    const frame = { index, tNs, key: hashFrame(bytes), faults: tracker.getFaultsAt(tNs) };
    if (isLeaving) this.#handleDeparture(tracker, frame, bytes);
    else tracker.inFlight.add(frame, bytes);
  }

  /** Records that the capture dropped frames since the last added frame. */
  addGap(tNs: number): void {
    this.#gaps.push({ fromNs: this.#lastNs, toNs: tNs });
  }

  #handleDeparture(tracker: DirectionTracker, { index, tNs, key, faults }: EnteredFrame, bytes: Uint8Array): void {
    const { inFlight } = tracker;
    // Among identical frames, pick the one whose delay is closest to the typical delay.
    const expectedEntryNs = tNs - (tracker.typicalDelayNs(faults) ?? tracker.linkDelayNs);
    const distanceNs = (frame?: EnteredFrame): number => Math.abs((frame?.tNs ?? Infinity) - expectedEntryNs);
    const identicalFrame = inFlight.findNearest(key, expectedEntryNs);
    const original = tracker.takeOriginal(key);
    if (original !== undefined && distanceNs(original) < distanceNs(identicalFrame)) {
      this.#comments.set(index, `duplicated by ${joinWithOr(original.faults.duplicating)}`);
      return;
    }
    const entered = identicalFrame ?? inFlight.findCorruptedOriginal(bytes, expectedEntryNs);
    if (entered === undefined) {
      if (faults.sending.length > 0) this.#comments.set(index, `injected by ${joinWithOr(faults.sending)}`);
      return;
    }
    inFlight.remove(entered);
    const { delaying, duplicating, corrupting } = entered.faults;
    const delayNs = tNs - entered.tNs - tracker.linkDelayNs;
    if (!inFlight.has(entered.key)) tracker.recordDelay(entered.faults, tNs - entered.tNs);
    if (duplicating.length > 0) tracker.rememberOriginal(entered);
    if (identicalFrame === undefined) this.#comments.set(index, `corrupted by ${joinWithOr(corrupting)}`);
    else if (delaying.length > 0 && delayNs >= MIN_FAULT_DELAY_NS) {
      const isKnown = tracker.typicalDelayNs(entered.faults) !== undefined;
      this.#comments.set(index, `delayed by ${joinWithOr(delaying)}`, isKnown ? delayNs : 0);
    }
  }

  /** Marks frames as lost if they should have left their link by `byNs`. */
  #expireLost(byNs: number): void {
    for (const tracker of this.#trackers.values()) {
      for (const { index, tNs, faults } of tracker.inFlight.takeBefore(byNs - tracker.lossTimeoutNs)) {
        const hasUnmeasuredDelay = faults.delaying.length > 0 && tracker.typicalDelayNs(faults) === undefined;
        const dueNs = tNs + Math.max(tracker.lossTimeoutNs, hasUnmeasuredDelay ? EXPIRY_SWEEP.overdueNs : 0);
        const gap = this.#gaps[partitionPoint(this.#gaps, ({ toNs }) => toNs >= tNs)];
        if (dueNs >= (gap?.fromNs ?? this.#lastNs)) continue;
        // A link that goes down also drops the frames that are waiting in its queue.
        const exitNs = tNs + (tracker.typicalDelayNs(faults) ?? tracker.linkDelayNs);
        const cause = faults.dropping.length > 0 ? faults : tracker.getFaultsAt(exitNs);
        this.#comments.set(index, formatLossComment(cause, tracker.isLinkLossy));
      }
    }
  }

  /**
   * Marks the remaining overdue frames as lost. Call this after the last frame.
   * @param endNs the end of the capture, by default the time of its last frame
   */
  end(endNs: number = this.#lastNs): void {
    this.#lastNs = endNs;
    this.#expireLost(endNs);
    this.#trackers.clear();
  }

  /**
   * Returns the comment of a frame, such as 'dropped by cut'.
   * @param index the frame's position in the order added, from 0
   */
  getComment(index: number): string | undefined {
    return this.#comments.get(index);
  }
}

function formatLossComment({ dropping }: ActiveWireFaults, isLinkLossy: boolean): string {
  if (isLinkLossy) return `dropped by ${joinWithOr([...dropping, 'the permanent loss of the link'])}`;
  return dropping.length === 0
    ? 'not delivered, although no fault was active on this link'
    : `dropped by ${joinWithOr(dropping)}`;
}

function joinWithOr(steps: readonly string[]): string {
  return steps.join(' or ');
}

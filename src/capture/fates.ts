import { firstWhere } from '../first-where.ts';
import type { Direction } from '../want/want.ts';
import { FrameComments } from './comments.ts';
import { InFlight, keyOf, type Entered } from './in-flight.ts';
import type { Acting, WireFaults } from './wire-faults.ts';

/** A frame that was seen at one end of a wire. */
export interface SeenFrame {
  readonly tNs: number;
  readonly link: string;
  readonly direction: Direction;
  readonly leaves: boolean;
  readonly bytes: Uint8Array;
}

/** Where frames were not seen to wait, one that has not left by then is lost. */
const LONGEST_UNDELAYED_NS = 0.1e9;
/** what is less is no work of a fault: two steps of the warp clock */
const LEAST_DELAY_NS = 50e3;
/** beside the MTU: Ethernet header and two tags */
const HEADER_BYTES = 22;
/** Frames that have not left take memory: after so many, those that are overdue by this much are given up. */
const SETTLE = { everyFrames: 1e6, overdueNs: 10e9 } as const;
/** A copy is close behind its original: so many of those are remembered, at least. */
const MOST_ORIGINALS = 10_000;

/** One direction of a wire. */
class Way {
  readonly inFlight: InFlight = new InFlight();
  /** how long frames take that are like no other, by the steps that delay them */
  readonly #usualNs = new Map<string, number>();
  #longestNs = 0;
  /** frames that have left and may leave again, by content */
  #originals = { young: new Map<number, Entered>(), old: new Map<number, Entered>() };

  /** undefined: no frame has shown it */
  usualNs({ delaying }: Acting): number | undefined {
    return this.#usualNs.get(orOf(delaying));
  }

  took({ delaying }: Acting, delayNs: number): void {
    const steps = orOf(delaying);
    const usualNs = this.#usualNs.get(steps) ?? delayNs;
    this.#usualNs.set(steps, usualNs + (delayNs - usualNs) / 8);
    this.#longestNs = Math.max(this.#longestNs, delayNs);
  }

  /** After so long a frame that has not left is lost. */
  get dueNs(): number {
    return Math.max(LONGEST_UNDELAYED_NS, 2 * this.#longestNs);
  }

  mayLeaveAgain(entered: Entered): void {
    const { young } = this.#originals;
    young.set(entered.key, entered);
    if (young.size >= MOST_ORIGINALS) this.#originals = { young: new Map(), old: young };
  }

  /** Each is copied at most once. */
  takeOriginal(key: number): Entered | undefined {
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
export class FrameFates {
  readonly #faults: WireFaults;
  readonly #mtuOf: (link: string) => number;
  readonly #ways = new Map<string, Way>();
  readonly #comments = new FrameComments();
  /** when frames may have left unseen, the earliest first */
  readonly #blind: { readonly fromNs: number; readonly toNs: number }[] = [];
  #count = 0;
  #lastNs = -Infinity;

  constructor(faults: WireFaults, mtuOf: (link: string) => number) {
    this.#faults = faults;
    this.#mtuOf = mtuOf;
  }

  see({ tNs, link, direction, leaves, bytes }: SeenFrame): void {
    const index = this.#count++;
    this.#lastNs = Math.max(this.#lastNs, tNs);
    const name = `${link} ${direction}`;
    const way = this.#ways.get(name) ?? new Way();
    this.#ways.set(name, way);
    if (this.#count % SETTLE.everyFrames === 0) this.#settle(tNs - SETTLE.overdueNs);
    // a segment of this length may be cut up on its way: what leaves is not the same
    if (bytes.length > this.#mtuOf(link) + HEADER_BYTES) return;
    const seen = { index, tNs, key: keyOf(bytes), acting: this.#faults.at(link, direction, tNs) };
    if (leaves) this.#left(way, seen, bytes);
    else way.inFlight.add(seen, bytes);
  }

  /** The capture had no room for some, since the last one that was seen. */
  lost(tNs: number): void {
    this.#blind.push({ fromNs: this.#lastNs, toNs: tNs });
  }

  #left(way: Way, { index, tNs, key, acting }: Entered, bytes: Uint8Array): void {
    const { inFlight } = way;
    // of frames that are all alike it is the one that took as long as others do
    const likelyNs = tNs - (way.usualNs(acting) ?? 0);
    const offNs = (frame?: Entered): number => Math.abs((frame?.tNs ?? Infinity) - likelyNs);
    const same = inFlight.nearest(key, likelyNs);
    const original = way.takeOriginal(key);
    if (original !== undefined && offNs(original) < offNs(same)) {
      this.#comments.set(index, `duplicated by ${orOf(original.acting.duplicating)}`);
      return;
    }
    const entered = same ?? inFlight.original(bytes, likelyNs);
    if (entered === undefined) {
      if (acting.sending.length > 0)
        this.#comments.set(index, `injected by ${orOf(acting.sending)}`);
      return;
    }
    inFlight.remove(entered);
    const { delaying, duplicating, corrupting } = entered.acting;
    const delayNs = tNs - entered.tNs;
    if (!inFlight.has(entered.key)) way.took(entered.acting, delayNs);
    if (duplicating.length > 0) way.mayLeaveAgain(entered);
    if (same === undefined) this.#comments.set(index, `corrupted by ${orOf(corrupting)}`);
    else if (delaying.length > 0 && delayNs >= LEAST_DELAY_NS) {
      const isKnown = way.usualNs(entered.acting) !== undefined;
      this.#comments.set(index, `delayed by ${orOf(delaying)}`, isKnown ? delayNs : 0);
    }
  }

  /** Those that should have left by then never will. */
  #settle(byNs: number): void {
    for (const way of this.#ways.values()) {
      for (const { index, tNs, acting } of way.inFlight.takeBefore(byNs - way.dueNs)) {
        const isSlow = acting.delaying.length > 0 && way.usualNs(acting) === undefined;
        const dueNs = tNs + Math.max(way.dueNs, isSlow ? SETTLE.overdueNs : 0);
        const blind = this.#blind[firstWhere(this.#blind, ({ toNs }) => toNs >= tNs)];
        if (dueNs < (blind?.fromNs ?? this.#lastNs)) this.#comments.set(index, lostText(acting));
      }
    }
  }

  /**
   * All have been seen.
   * @param endNs up to when the capture went on; default: its last frame
   */
  end(endNs: number = this.#lastNs): void {
    this.#lastNs = endNs;
    this.#settle(endNs);
    this.#ways.clear();
  }

  /** @param index counted from 0, in the order in which they were seen */
  commentOf(index: number): string | undefined {
    return this.#comments.get(index);
  }
}

function lostText({ dropping }: Acting): string {
  return dropping.length === 0
    ? 'not delivered, although no fault was active on this link'
    : `dropped by ${orOf(dropping)}`;
}

function orOf(steps: readonly string[]): string {
  return steps.join(' or ');
}

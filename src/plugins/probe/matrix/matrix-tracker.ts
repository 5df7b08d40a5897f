import type { SetSignal } from '../../observe/observations.ts';
import type { ReachSignal } from '../probe.ts';
import { formatCut } from './cut-format.ts';

/** A change in whether a sender reaches a receiver, dated by the send time of the packet that showed it. */
export interface PairChange {
  readonly pair: ReachSignal;
  readonly isReachable: boolean | null;
  readonly sentNs: number;
}

/**
 * Publishes the signals of the whole matrix. A loss is detected later than an arrival, so pair changes are buffered and
 * sorted by send time.
 */
export class MatrixTracker {
  readonly #id: string;
  readonly #pairs: readonly ReachSignal[];
  /**
   * The length of a send round. The packets of all pairs are due at the same time, but are sent one after another
   * within this period.
   */
  readonly #roundNs: number;
  readonly #setSignal: SetSignal;
  readonly #isReachableByPair = new Map<ReachSignal, boolean | null>();
  #bufferedChanges: PairChange[] = [];

  constructor(id: string, pairs: readonly ReachSignal[], intervalNs: number, set: SetSignal) {
    this.#id = id;
    this.#pairs = pairs;
    this.#roundNs = intervalNs / 2;
    this.#setSignal = set;
  }

  add(change: PairChange): void {
    this.#bufferedChanges.push(change);
  }

  /** Publishes the buffered changes. The caller guarantees that all changes before `decidedToNs` have been added. */
  advance(decidedToNs: number, nowNs: number): void {
    const rounds = this.#groupIntoRounds();
    this.#bufferedChanges = [];
    for (const { sentNs, changes } of rounds) {
      if (sentNs + this.#roundNs > decidedToNs) {
        for (const change of changes.values()) this.#bufferedChanges.push(change);
        continue;
      }
      for (const { pair, isReachable } of changes.values()) this.#isReachableByPair.set(pair, isReachable);
      if (this.#isReachableByPair.size === this.#pairs.length) this.#publish(nowNs, sentNs);
    }
  }

  #groupIntoRounds(): readonly SendRound[] {
    const rounds: SendRound[] = [];
    for (const change of this.#bufferedChanges.sort((a, b) => a.sentNs - b.sentNs)) {
      const { pair, sentNs } = change;
      const last = rounds.at(-1);
      const isSameRound = last !== undefined && sentNs < last.sentNs + this.#roundNs && !last.changes.has(pair);
      if (isSameRound) last.changes.set(pair, change);
      else rounds.push({ sentNs, changes: new Map([[pair, change]]) });
    }
    return rounds;
  }

  #publish(nowNs: number, sinceNs: number): void {
    const unreachablePairs = this.#pairs.filter((pair) => this.#isReachableByPair.get(pair) === false);
    const isKnown = ![...this.#isReachableByPair.values()].includes(null);
    this.#setSignal(`${this.#id}.ok`, unreachablePairs.length === 0 && (isKnown || null), nowNs, sinceNs);
    this.#setSignal(`${this.#id}.unreachable`, isKnown ? unreachablePairs.length : null, nowNs, sinceNs);
    this.#setSignal(`${this.#id}.cut`, isKnown ? formatCut(unreachablePairs) : null, nowNs, sinceNs);
  }
}

/** The changes from one round of sending, in which each pair sends one packet. */
interface SendRound {
  readonly sentNs: number;
  readonly changes: Map<ReachSignal, PairChange>;
}

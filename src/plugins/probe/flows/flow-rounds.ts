interface Round {
  readonly sentNs: number;
  /** For each flow. Infinity until its packet arrives. */
  readonly arrivalsNs: number[];
  missingCount: number;
  lastArrivalNs: number;
}

/** Limits the memory that a long outage needs. A packet that arrives after this many later failed rounds is lost. */
const MAX_FAILED_ROUNDS = 10_000;

/**
 * A round is one packet or request on each flow of a probe. It is answered when its last answer arrives. The rest of
 * chaos treats a round like a single packet, so the resolution of the signals does not depend on the number of flows.
 */
export class FlowRounds {
  readonly flowCount: number;
  readonly #timeoutNs: number;
  /** The rounds that still miss an answer, or whose result was not taken yet. */
  readonly #rounds = new Map<number, Round>();
  readonly #failed: number[] = [];

  constructor(flowCount: number, timeoutNs: number) {
    this.flowCount = flowCount;
    this.#timeoutNs = timeoutNs;
  }

  open(sequence: number, sentNs: number): void {
    const arrivalsNs = new Array<number>(this.flowCount).fill(Infinity);
    this.#rounds.set(sequence, { sentNs, arrivalsNs, missingCount: this.flowCount, lastArrivalNs: sentNs });
  }

  /** Returns the time of the round's last answer, if this call has completed the round. Duplicates count once. */
  answer(sequence: number, flow: number, atNs: number): number | undefined {
    const round = this.#rounds.get(sequence);
    if (round?.arrivalsNs[flow] !== Infinity) return undefined;
    round.arrivalsNs[flow] = atNs;
    round.lastArrivalNs = Math.max(round.lastArrivalNs, atNs);
    round.missingCount -= 1;
    return round.missingCount === 0 ? round.lastArrivalNs : undefined;
  }

  /**
   * Returns when each flow was answered, or Infinity if that was not in time. Call it once for each round, when its result
   * is decided.
   */
  takeArrivals(sequence: number): readonly number[] {
    const { sentNs, arrivalsNs, missingCount } = this.#rounds.get(sequence)!;
    if (missingCount === 0) this.#rounds.delete(sequence);
    else if (this.#failed.push(sequence) > MAX_FAILED_ROUNDS) this.#rounds.delete(this.#failed.shift()!);
    return arrivalsNs.map((ns) => (ns - sentNs > this.#timeoutNs ? Infinity : ns));
  }
}

export function countLostFlows(arrivalsNs: readonly number[]): number {
  return arrivalsNs.filter((ns) => ns === Infinity).length;
}

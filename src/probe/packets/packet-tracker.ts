import { NS_PER_S } from '../../scenario/units.ts';
import { encodeDelays, type EncodedDelays, type PacketDelay } from './delay-samples.ts';
import { PacketRing, PACKET_STATE } from './packet-ring.ts';

/**
 * The packets sent and received since the last report. The 'stream' reports of the link namespace have this shape.
 * Times are lab time.
 */
export interface PacketBatch {
  /** The entries of `sentNs` are numbered consecutively from here. */
  readonly firstSequence: number;
  readonly sentNs: Float64Array;
  readonly sendErrors: readonly { readonly sequence: number }[];
  /** Packets without a result, which count as neither received nor lost. This overrides `sendErrors`. */
  readonly unknown?: readonly number[];
  readonly receivedSequence: Uint32Array;
  readonly receivedNs: Float64Array;
  /** Every packet sent or received before this time is in this batch or an earlier one. */
  readonly completeToNs: number;
}

export interface PacketTrackerOptions {
  /** A packet that takes longer counts as lost. */
  readonly timeoutNs: number;
  /** `ok` is true while the loss ratio in the window is below this value. */
  readonly lossBelow: number;
  /** The length of the trailing window, by send time. With 0, each packet is evaluated individually. */
  readonly windowNs: number;
  /** How early a packet may be sent and still count in the second in which it was due. Defaults to 0. */
  readonly earlyNs?: number;
}

/** Statistics of the packets sent in [startNs, endNs). A packet that was sent but not received in time is lost. */
export interface PacketSecond {
  readonly startNs: number;
  readonly endNs: number;
  readonly sent: number;
  readonly received: number;
  /** Packets that arrived after the timeout. They also count as lost. */
  readonly late: number;
  /** Packets without a result, if any. They are not included in `sent`. */
  readonly unknown?: number;
  readonly delayMinNs: number | null;
  readonly delayMeanNs: number | null;
  readonly delayMaxNs: number | null;
}

/**
 * Receives a tracker's results. A value applies from the send time `sentNs`, and became known at `knownNs`. Null means
 * unknown.
 */
export interface PacketTrackerSink {
  ok(value: boolean | null, sentNs: number, knownNs: number): void;
  answered(value: boolean | null, sentNs: number, knownNs: number): void;
  /** Called when the outcome of every packet in this second is known. `late` may still grow. */
  decided(second: PacketSecond, knownNs: number): void;
  /** Called when the statistics of this second are final. */
  closed(second: PacketSecond, knownNs: number, delays: EncodedDelays): void;
}

interface OpenSecond {
  readonly startNs: number;
  sent: number;
  received: number;
  late: number;
  unknown: number;
  /** The sequence numbers of this second are [firstSequence, endSequence). */
  firstSequence: number;
  endSequence: number;
  delayMinNs: number;
  delayMaxNs: number;
  delaySumNs: number;
  decided: boolean;
}

/** A second stays open for late packets for this many timeouts. */
const LATE_TIMEOUTS = 2;

/**
 * Tracks a stream of numbered packets, and evaluates them in send order. A packet is lost if it could not be sent or
 * did not arrive within the timeout. Duplicates count once. Packets are processed in batches of typed arrays, and kept
 * only as long as the window, the timeout or an open second needs them.
 */
export class PacketTracker {
  readonly #options: PacketTrackerOptions;
  readonly #sink: PacketTrackerSink;
  readonly #packets: PacketRing = new PacketRing();
  #seconds: OpenSecond[] = [];
  /** The first packet that has not been evaluated yet. */
  #cursor = 0;
  /** The first packet of the trailing window. The counters below cover the window up to the cursor. */
  #windowFirst = 0;
  #windowSent = 0;
  #windowLost = 0;
  #windowUnknown = 0;
  #windowFull: boolean;
  /** All packets sent before this time have been added. */
  #completeToNs = -Infinity;
  #lastOk: boolean | null = null;
  #lastAnswered: boolean | null = null;

  constructor(options: PacketTrackerOptions, sink: PacketTrackerSink) {
    this.#options = options;
    this.#sink = sink;
    this.#windowFull = options.windowNs === 0;
  }

  get timeoutNs(): number {
    return this.#options.timeoutNs;
  }

  add(batch: PacketBatch): void {
    if (batch.firstSequence !== this.#packets.end) {
      throw new Error(
        `expected packet ${this.#packets.end}, but got packet ${batch.firstSequence}`,
      );
    }
    for (const sentNs of batch.sentNs) {
      const second = this.#openSecond(sentNs);
      if (second.endSequence === 0) second.firstSequence = this.#packets.end;
      this.#packets.push(sentNs);
      second.endSequence = this.#packets.end;
      second.sent += 1;
    }
    for (const sequence of batch.unknown ?? []) this.#setUnknown(sequence);
    for (const { sequence } of batch.sendErrors) {
      if (this.#packets.getState(sequence) !== PACKET_STATE.unknown)
        this.#packets.setState(sequence, PACKET_STATE.lost);
    }
    for (let i = 0; i < batch.receivedSequence.length; i += 1) {
      this.#receive(batch.receivedSequence[i] ?? 0, batch.receivedNs[i] ?? 0);
    }
    this.#completeToNs = batch.completeToNs;
    this.#decide(batch.completeToNs);
    this.#reportSeconds(batch.completeToNs);
    this.#dropOldPackets();
  }

  /** Returns whether the outcome of every packet sent before `ns` is known. */
  isDecidedTo(ns: number): boolean {
    if (this.#completeToNs < ns) return false;
    return this.#cursor === this.#packets.end || this.#packets.getSentNs(this.#cursor) >= ns;
  }

  /** Ends the stream. Packets that could still arrive in time are excluded, and count as neither lost nor received. */
  finish(nowNs: number): void {
    for (; this.#cursor < this.#packets.end; this.#cursor += 1) {
      if (this.#packets.getState(this.#cursor) !== PACKET_STATE.pending) {
        this.#evaluate(this.#cursor, nowNs);
        continue;
      }
      const second = this.#findSecond(this.#packets.getSentNs(this.#cursor));
      if (second !== undefined) second.sent -= 1;
      this.#packets.setState(this.#cursor, PACKET_STATE.none);
    }
    for (const second of this.#seconds) this.#close(second, nowNs);
    this.#seconds = [];
  }

  #setUnknown(sequence: number): void {
    if (this.#packets.getState(sequence) !== PACKET_STATE.pending) return;
    this.#packets.setState(sequence, PACKET_STATE.unknown);
    const second = this.#findSecond(this.#packets.getSentNs(sequence));
    if (second === undefined) return;
    second.sent -= 1;
    second.unknown += 1;
  }

  #close(second: OpenSecond, knownNs: number): void {
    const packets = this.#packets;
    const delays: PacketDelay[] = [];
    for (let sequence = second.firstSequence; sequence < second.endSequence; sequence += 1) {
      const state = packets.getState(sequence);
      if (state === PACKET_STATE.none || state === PACKET_STATE.unknown) continue;
      delays.push({
        offsetNs: packets.getSentNs(sequence) - second.startNs,
        delayNs: state === PACKET_STATE.received ? packets.getDelayNs(sequence) : null,
      });
    }
    this.#sink.closed(summarize(second), knownNs, encodeDelays(delays));
  }

  #receive(sequence: number, receivedNs: number): void {
    const packets = this.#packets;
    const state = packets.getState(sequence);
    // Already dropped from the ring, or a duplicate.
    if (state !== PACKET_STATE.pending && state !== PACKET_STATE.lost) return;
    const sentNs = packets.getSentNs(sequence);
    const delayNs = receivedNs - sentNs;
    const second = this.#findSecond(sentNs);
    if (second === undefined) return;
    if (state === PACKET_STATE.lost || delayNs > this.#options.timeoutNs) {
      packets.setState(sequence, PACKET_STATE.late);
      second.late += 1;
      return;
    }
    packets.setReceived(sequence, delayNs);
    second.received += 1;
    second.delaySumNs += delayNs;
    if (delayNs < second.delayMinNs) second.delayMinNs = delayNs;
    if (delayNs > second.delayMaxNs) second.delayMaxNs = delayNs;
  }

  #decide(completeToNs: number): void {
    const packets = this.#packets;
    for (; this.#cursor < packets.end; this.#cursor += 1) {
      if (packets.getState(this.#cursor) === PACKET_STATE.pending) {
        const dueNs = packets.getSentNs(this.#cursor) + this.#options.timeoutNs;
        if (completeToNs <= dueNs) return;
        packets.setState(this.#cursor, PACKET_STATE.lost);
      }
      this.#evaluate(this.#cursor, completeToNs);
    }
  }

  #evaluate(sequence: number, knownNs: number): void {
    const state = this.#packets.getState(sequence);
    const answered = state === PACKET_STATE.unknown ? null : state === PACKET_STATE.received;
    const sentNs = this.#packets.getSentNs(sequence);
    if (answered !== this.#lastAnswered) {
      this.#lastAnswered = answered;
      this.#sink.answered(answered, sentNs, knownNs);
    }
    const ok = this.#options.windowNs === 0 ? answered : this.#advanceWindow(sentNs, answered);
    if (!this.#windowFull || ok === this.#lastOk) return;
    this.#lastOk = ok;
    this.#sink.ok(ok, sentNs, knownNs);
  }

  /**
   * Moves the window so that it ends with this packet, and returns whether its loss is acceptable. The result is not
   * used until the first window is full.
   */
  #advanceWindow(sentNs: number, answered: boolean | null): boolean | null {
    const packets = this.#packets;
    this.#windowSent += 1;
    if (answered === null) this.#windowUnknown += 1;
    else if (!answered) this.#windowLost += 1;
    while (packets.getSentNs(this.#windowFirst) <= sentNs - this.#options.windowNs) {
      const state = packets.getState(this.#windowFirst);
      this.#windowFull = true;
      this.#windowFirst += 1;
      if (state === PACKET_STATE.none) continue; // Excluded by `finish`.
      this.#windowSent -= 1;
      if (state === PACKET_STATE.unknown) this.#windowUnknown -= 1;
      else if (state !== PACKET_STATE.received) this.#windowLost -= 1;
    }
    const isOk = (lost: number): boolean => lost / this.#windowSent < this.#options.lossBelow;
    // The result is known only if the packets without a result cannot change it.
    const atBest = isOk(this.#windowLost);
    return atBest === isOk(this.#windowLost + this.#windowUnknown) ? atBest : null;
  }

  #reportSeconds(completeToNs: number): void {
    const { end } = this.#packets;
    const openFromNs =
      this.#cursor < end ? this.#secondStartNs(this.#packets.getSentNs(this.#cursor)) : Infinity;
    for (const second of this.#seconds) {
      const endNs = second.startNs + NS_PER_S;
      if (second.decided || completeToNs < endNs || openFromNs < endNs) continue;
      second.decided = true;
      this.#sink.decided(summarize(second), completeToNs);
    }
    const graceNs = NS_PER_S + LATE_TIMEOUTS * this.#options.timeoutNs;
    for (;;) {
      const first = this.#seconds[0];
      if (first === undefined || !first.decided || first.startNs + graceNs > completeToNs) return;
      this.#seconds.shift();
      this.#close(first, completeToNs);
    }
  }

  #dropOldPackets(): void {
    const oldestNs = this.#seconds[0]?.startNs ?? Infinity;
    const packets = this.#packets;
    const firstNeeded = this.#options.windowNs === 0 ? this.#cursor : this.#windowFirst;
    while (
      packets.first < firstNeeded &&
      this.#secondStartNs(packets.getSentNs(packets.first)) < oldestNs
    ) {
      packets.dropFirst();
    }
  }

  /** Returns the second that contains `sentNs`, creating it and any empty seconds before it. */
  #openSecond(sentNs: number): OpenSecond {
    const startNs = this.#secondStartNs(sentNs);
    const last = this.#seconds.at(-1);
    if (last?.startNs === startNs) return last;
    let nextNs = last === undefined ? startNs : last.startNs + NS_PER_S;
    for (; nextNs <= startNs; nextNs += NS_PER_S) this.#seconds.push(createEmptySecond(nextNs));
    return this.#seconds.at(-1)!;
  }

  #findSecond(sentNs: number): OpenSecond | undefined {
    const firstNs = this.#seconds[0]?.startNs ?? 0;
    return this.#seconds[(this.#secondStartNs(sentNs) - firstNs) / NS_PER_S];
  }

  /** Returns the start of the second in which a packet counts. */
  #secondStartNs(sentNs: number): number {
    const dueNs = sentNs + (this.#options.earlyNs ?? 0);
    return Math.floor(dueNs / NS_PER_S) * NS_PER_S;
  }
}

function createEmptySecond(startNs: number): OpenSecond {
  const counts = { sent: 0, received: 0, late: 0, unknown: 0, delaySumNs: 0 };
  const range = { firstSequence: 0, endSequence: 0 };
  return {
    startNs,
    ...counts,
    ...range,
    delayMinNs: Infinity,
    delayMaxNs: -Infinity,
    decided: false,
  };
}

function summarize(second: OpenSecond): PacketSecond {
  const { startNs, sent, received, late, unknown, delayMinNs, delayMaxNs, delaySumNs } = second;
  const isEmpty = received === 0;
  return {
    startNs,
    endNs: startNs + NS_PER_S,
    sent,
    received,
    late,
    ...(unknown > 0 && { unknown }),
    delayMinNs: isEmpty ? null : delayMinNs,
    delayMeanNs: isEmpty ? null : Math.round(delaySumNs / received),
    delayMaxNs: isEmpty ? null : delayMaxNs,
  };
}

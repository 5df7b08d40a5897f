import { NS_PER_S } from '../../scenario/units.ts';
import { encodeDelays, type EncodedDelays, type PacketDelay } from './delay-samples.ts';
import { PacketRing, PACKET_STATE } from './packet-ring.ts';

/** What became of packets since the last report; the room's 'stream' reports are of this shape. Lab ns. */
export interface PacketBatch {
  /** sequence numbers are consecutive from here */
  readonly firstSequence: number;
  readonly sentNs: Float64Array;
  readonly sendErrors: readonly { readonly sequence: number }[];
  /** Packets without a result, which count as neither received nor lost. This overrides `sendErrors`. */
  readonly unknown?: readonly number[];
  readonly receivedSequence: Uint32Array;
  readonly receivedNs: Float64Array;
  /** whatever was sent before this moment, or received before it, is in this batch or an earlier one */
  readonly completeToNs: number;
}

export interface PacketTrackerOptions {
  /** a packet that takes longer is lost */
  readonly timeoutNs: number;
  /** ok while lost / sent over the window is below it */
  readonly lossBelow: number;
  /** the trailing window (from - window, now], by time of sending; 0: each packet by itself */
  readonly windowNs: number;
  /** by so much may a packet be sent before it was due: it counts in the second that it was due in (default 0) */
  readonly earlyNs?: number;
}

/** Packets sent in [startNs, endNs); lost is what was sent and not received in time. */
export interface PacketSecond {
  readonly startNs: number;
  readonly endNs: number;
  readonly sent: number;
  readonly received: number;
  /** arrived, but after the timeout: lost as well */
  readonly late: number;
  /** Packets without a result, if any. They are not included in `sent`. */
  readonly unknown?: number;
  readonly delayMinNs: number | null;
  readonly delayMeanNs: number | null;
  readonly delayMaxNs: number | null;
}

/** `sentNs`: from when it is so (a time of sending); `knownNs`: when that was known. A null value is unknown. */
export interface PacketTrackerSink {
  ok(value: boolean | null, sentNs: number, knownNs: number): void;
  answered(value: boolean | null, sentNs: number, knownNs: number): void;
  /** the fate of each packet of this second is known (`late` is not yet complete) */
  decided(second: PacketSecond, knownNs: number): void;
  /** nothing more is expected of this second */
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

/** A second stays open for late packets for so many timeouts. */
const LATE_TIMEOUTS = 2;

/**
 * The account of a stream of numbered packets. Packets are judged in the order of their sending: a packet is lost
 * when it could not be sent, or has not arrived within the timeout. Duplicates count once. Work is per batch, over
 * typed arrays; memory is what the window, the timeout and the open seconds need.
 */
export class PacketTracker {
  readonly #options: PacketTrackerOptions;
  readonly #sink: PacketTrackerSink;
  readonly #packets: PacketRing = new PacketRing();
  #seconds: OpenSecond[] = [];
  /** the first packet whose fate is not known */
  #cursor = 0;
  /** the first packet of the trailing window, and what is in it up to the cursor */
  #windowFirst = 0;
  #windowSent = 0;
  #windowLost = 0;
  #windowUnknown = 0;
  #windowFull: boolean;
  /** all that was sent before is here */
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

  /** Is it known what became of every packet that was sent before? */
  isDecidedTo(ns: number): boolean {
    if (this.#completeToNs < ns) return false;
    return this.#cursor === this.#packets.end || this.#packets.getSentNs(this.#cursor) >= ns;
  }

  /**
   * The stream is over. Packets that might still arrive in time are taken out of the account: they are neither lost
   * nor received.
   */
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
    if (state !== PACKET_STATE.pending && state !== PACKET_STATE.lost) return; // forgotten, or a duplicate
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

  /** Moves the window so that it ends with this packet. Before the first window is full there is no verdict. */
  #advanceWindow(sentNs: number, answered: boolean | null): boolean | null {
    const packets = this.#packets;
    this.#windowSent += 1;
    if (answered === null) this.#windowUnknown += 1;
    else if (!answered) this.#windowLost += 1;
    while (packets.getSentNs(this.#windowFirst) <= sentNs - this.#options.windowNs) {
      const state = packets.getState(this.#windowFirst);
      this.#windowFull = true;
      this.#windowFirst += 1;
      if (state === PACKET_STATE.none) continue; // taken out of the account by finish()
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

  /** The second of this moment; seconds in which nothing was sent are there too. */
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

  /** Of the second that a packet counts in. */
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

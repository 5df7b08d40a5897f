import { increment } from '../../../base/collections/maps.ts';
import { partitionPoint } from '../../../base/collections/partition-point.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import { countLostFlows, type FlowRounds } from '../flows/flow-rounds.ts';
import type { ProbeOkThreshold } from '../probe.ts';
import { encodeDelays, type EncodedDelays, type PacketDelay } from './delay-samples.ts';
import { WaitReporter, type PacketWait } from './wait-reporter.ts';
import { findSendGap } from './send-gap.ts';
import { PacketRing, PACKET_STATE } from './packet-ring.ts';

/** A packet that could not be sent, or a request that failed. */
export interface PacketFailure {
  readonly sequence: number;
  /** The time at which the request failed, and whether it had a complete response. */
  readonly end?: { readonly atNs: number; readonly hasResponse: boolean } | undefined;
}

/**
 * The packets sent and received since the last report. The worker thread that sends the packets uses this shape in its
 * 'stream' reports. Times are lab time.
 */
export interface PacketBatch {
  /** The entries of `sentNs` are numbered consecutively from here. */
  readonly firstSequence: number;
  readonly sentNs: Float64Array;
  readonly sendErrors: readonly PacketFailure[];
  /**
   * The sequence numbers of inconclusive packets, which count as neither received nor lost. This overrides
   * `sendErrors`.
   */
  readonly unknown?: readonly number[];
  /**
   * The sequence numbers of the extra packets among `sentNs`. They are sent because of a fault, so they would bias a
   * share or a mean. They count only for the result of a single packet, and for the maximum delay.
   */
  readonly extra?: readonly number[];
  readonly receivedSequence: Uint32Array;
  readonly receivedNs: Float64Array;
  /** Every packet sent or received before this time is in this batch or an earlier one. */
  readonly completeToNs: number;
}

/** With several flows, each packet of a tracker is a round. Only the loss counts the packets of the single flows. */
export interface TrackedFlows {
  readonly rounds: Pick<FlowRounds, 'flowCount' | 'takeArrivals'>;
  /** Called for each round, in send order. Null means unknown. */
  publish(arrivalsNs: readonly number[] | null, sentNs: number, knownNs: number): void;
}

export interface PacketTrackerOptions extends ProbeOkThreshold {
  /** A packet that takes longer counts as lost. */
  readonly timeoutNs: number;
  /** A packet that is sent up to this long before a whole second counts in the bucket of that second. Defaults to 0. */
  readonly earlyToleranceNs?: number;
  /** The planned time between two packets. If it is set, the signals are unknown while the probe fails to send. */
  readonly intervalNs?: number;
  /** If true, the sink gets no buckets. */
  readonly skipsBuckets?: boolean | undefined;
  readonly flows?: TrackedFlows | undefined;
}

/**
 * A one-second bucket with the statistics of the packets sent in [startNs, endNs). A packet that was sent but not
 * received in time is lost.
 */
export interface PacketBucket {
  readonly startNs: number;
  readonly endNs: number;
  readonly sent: number;
  readonly received: number;
  /** The number of packets that arrived after the timeout. They also count as lost. */
  readonly late: number;
  /** The number of inconclusive packets and of gaps in sending, if any. They are not included in `sent`. */
  readonly unknown?: number;
  /** The number of error responses, if any. They count as lost, but the delays below include them. */
  readonly errors?: number;
  readonly delayMinNs: number | null;
  readonly delayMeanNs: number | null;
  readonly delayMaxNs: number | null;
  /** The longest delay of an extra packet, if any was answered. No other field includes these packets. */
  readonly extraDelayMaxNs?: number;
  /** With several flows: the share of the single packets that were lost. */
  readonly lossRatio?: number;
}

/**
 * Receives a tracker's results. A value applies from the send time `sentNs`, and became known at `knownNs`. Null means
 * unknown.
 */
export interface PacketTrackerSink {
  onOkChange(value: boolean | null, sentNs: number, knownNs: number): void;
  onAnsweredChange(value: boolean | null, sentNs: number, knownNs: number): void;
  /** Called when every packet in the bucket is known to be received or lost. The `late` count may still grow. */
  onBucketDecided(bucket: PacketBucket, knownNs: number): void;
  /** Called when the statistics of the bucket are final. */
  onBucketClosed(
    bucket: PacketBucket,
    knownNs: number,
    delays: EncodedDelays & { readonly extraDelays?: string },
  ): void;
  /** Called with the number of packets of a batch that arrived after their bucket was closed with a loss. */
  onLateArrival?(bucketStartNs: number, knownNs: number, count: number): void;
  /** With `skipsBuckets`, called for a packet that took much longer than the one before. */
  onWait?(wait: PacketWait, knownNs: number): void;
}

interface OpenPacketBucket {
  readonly startNs: number;
  sent: number;
  received: number;
  late: number;
  unknown: number;
  errors: number;
  /** The sequence numbers in this bucket are [firstSequence, endSequence). */
  firstSequence: number;
  endSequence: number;
  delayMinNs: number;
  delayMaxNs: number;
  delaySumNs: number;
  extraDelayMaxNs?: number;
  isDecided: boolean;
}

/** After its second has ended, a bucket still counts late packets for this multiple of the timeout. */
const LATE_PACKET_TIMEOUT_FACTOR = 2;

/**
 * Tracks a stream of numbered packets, and evaluates them in send order. A packet is lost if it could not be sent or
 * did not arrive within the timeout. Duplicates count once. Packets are processed in batches of typed arrays, and kept
 * only as long as the window, the timeout or an open bucket needs them.
 */
export class PacketTracker {
  readonly #options: PacketTrackerOptions;
  readonly #sink: PacketTrackerSink;
  readonly #packets: PacketRing = new PacketRing();
  /** The sequence numbers of the extra packets. */
  readonly #extra = new Set<number>();
  /** With several flows: the number of lost packets in each failed round. */
  readonly #lostCounts = new Map<number, number>();
  #buckets: OpenPacketBucket[] = [];
  /** The closed buckets whose lost packets may still arrive. */
  readonly #lossyBuckets: Pick<OpenPacketBucket, 'startNs' | 'firstSequence' | 'endSequence'>[] = [];
  /** The first packet that has not been evaluated yet. */
  #cursor = 0;
  /** The first packet of the trailing window. The counters below cover the window up to the cursor. */
  #windowFirst = 0;
  #windowSent = 0;
  #windowLost = 0;
  #windowUnknown = 0;
  #isWindowFull: boolean;
  /** The send times of the last packet that was added, and of the last one that was evaluated. */
  #lastSentNs: number | undefined;
  #evaluatedSentNs: number | undefined;
  /** `ok` is unknown until its window lies after the last gap in sending. */
  #gapEndNs = -Infinity;
  #waitReporter: WaitReporter | undefined;
  #lastOk: boolean | null = null;
  #lastAnswered: boolean | null = null;

  constructor(options: PacketTrackerOptions, sink: PacketTrackerSink) {
    this.#options = options;
    this.#sink = sink;
    this.#isWindowFull = options.windowNs === 0;
  }

  /** Returns the time before which the outcome of every packet is known. */
  add(batch: PacketBatch): number {
    if (batch.firstSequence !== this.#packets.endSequence) {
      throw new Error(`expected packet ${this.#packets.endSequence}, but got packet ${batch.firstSequence}`);
    }
    for (const sequence of batch.extra ?? []) this.#extra.add(sequence);
    for (let i = 0; i < batch.sentNs.length; i += 1) {
      const sentNs = batch.sentNs[i]!;
      const bucket = this.#getOrCreateBucket(sentNs);
      const gapNs = findSendGap(this.#lastSentNs, sentNs, this.#options.intervalNs);
      if (gapNs !== undefined) for (const each of this.#buckets) if (each.startNs + NS_PER_S > gapNs) each.unknown += 1;
      this.#lastSentNs = sentNs;
      if (bucket.endSequence === 0) bucket.firstSequence = this.#packets.endSequence;
      this.#packets.push(sentNs);
      bucket.endSequence = this.#packets.endSequence;
      if (!this.#extra.has(batch.firstSequence + i)) bucket.sent += 1;
    }
    for (const sequence of batch.unknown ?? []) this.#setUnknown(sequence);
    for (const failure of batch.sendErrors) this.#fail(failure);
    const closedEndSequence = this.#lossyBuckets.at(-1)?.endSequence ?? 0;
    const lateCounts = new Map<number, number>();
    for (let i = 0; i < batch.receivedSequence.length; i += 1) {
      const sequence = batch.receivedSequence[i] ?? 0;
      if (sequence < closedEndSequence) this.#receiveAfterClosing(sequence, lateCounts);
      else this.#receive(sequence, batch.receivedNs[i] ?? 0);
    }
    for (const [startNs, count] of lateCounts) this.#sink.onLateArrival?.(startNs, batch.completeToNs, count);
    this.#evaluateDecidedPackets(batch.completeToNs);
    const sentToNs = findSendGap(this.#lastSentNs, batch.completeToNs, this.#options.intervalNs) ?? batch.completeToNs;
    this.#reportBuckets(sentToNs, batch.completeToNs);
    this.#dropOldPackets();
    const isAllDecided = this.#cursor === this.#packets.endSequence;
    return Math.min(sentToNs, isAllDecided ? Infinity : this.#packets.getSentNs(this.#cursor));
  }

  /** Ends the stream. Packets that could still arrive in time are excluded, and count as neither lost nor received. */
  finish(nowNs: number): void {
    for (; this.#cursor < this.#packets.endSequence; this.#cursor += 1) {
      if (this.#packets.getState(this.#cursor) !== PACKET_STATE.pending) {
        this.#evaluate(this.#cursor, nowNs);
        continue;
      }
      const bucket = this.#findCountingBucket(this.#cursor);
      if (bucket !== undefined) bucket.sent -= 1;
      this.#packets.setState(this.#cursor, PACKET_STATE.none);
    }
    for (const bucket of this.#buckets) this.#closeBucket(bucket, nowNs);
    this.#buckets = [];
  }

  #setUnknown(sequence: number): void {
    if (this.#packets.getState(sequence) !== PACKET_STATE.pending) return;
    this.#packets.setState(sequence, PACKET_STATE.unknown);
    const bucket = this.#findCountingBucket(sequence);
    if (bucket === undefined) return;
    bucket.sent -= 1;
    bucket.unknown += 1;
  }

  #fail({ sequence, end }: PacketFailure): void {
    const packets = this.#packets;
    const state = packets.getState(sequence);
    if (state === PACKET_STATE.unknown) return;
    if (end === undefined || state !== PACKET_STATE.pending) {
      packets.setState(sequence, PACKET_STATE.lost);
      return;
    }
    const sentNs = packets.getSentNs(sequence);
    const delayNs = end.atNs - sentNs;
    const bucket = end.hasResponse && delayNs <= this.#options.timeoutNs ? this.#findBucket(sentNs) : undefined;
    packets.setResult(sequence, bucket === undefined ? PACKET_STATE.aborted : PACKET_STATE.error, delayNs);
    if (bucket === undefined) return;
    this.#addResponse(bucket, sequence, 'errors');
  }

  #closeBucket(bucket: OpenPacketBucket, knownNs: number): void {
    if (this.#options.skipsBuckets === true) return;
    const packets = this.#packets;
    const { startNs, firstSequence, endSequence } = bucket;
    if (bucket.received + bucket.late < bucket.sent) this.#lossyBuckets.push({ startNs, firstSequence, endSequence });
    const regular: PacketDelay[] = [];
    const extra: PacketDelay[] = [];
    for (let sequence = bucket.firstSequence; sequence < bucket.endSequence; sequence += 1) {
      const state = packets.getState(sequence);
      if (state === PACKET_STATE.none || state === PACKET_STATE.unknown) continue;
      const offsetNs = packets.getSentNs(sequence) - bucket.startNs;
      const delayNs = packets.getDelayNs(sequence);
      const delays = this.#extra.has(sequence) ? extra : regular;
      if (state === PACKET_STATE.error) delays.push({ offsetNs, delayNs: null, errorNs: delayNs });
      else if (state === PACKET_STATE.aborted) delays.push({ offsetNs, delayNs: null, waitNs: delayNs });
      else delays.push({ offsetNs, delayNs: state === PACKET_STATE.received ? delayNs : null });
    }
    this.#sink.onBucketClosed(summarizeBucket(bucket), knownNs, {
      ...encodeDelays(regular),
      ...(extra.length > 0 && { extraDelays: encodeDelays(extra).delays }),
    });
  }

  #receive(sequence: number, receivedNs: number): void {
    const packets = this.#packets;
    const state = packets.getState(sequence);
    // Already dropped from the ring, or a duplicate.
    if (state !== PACKET_STATE.pending && state !== PACKET_STATE.lost) return;
    const sentNs = packets.getSentNs(sequence);
    const delayNs = receivedNs - sentNs;
    const bucket = this.#findBucket(sentNs);
    if (bucket === undefined) return;
    if (state === PACKET_STATE.lost || delayNs > this.#options.timeoutNs) {
      packets.setState(sequence, PACKET_STATE.late);
      if (!this.#extra.has(sequence)) bucket.late += 1;
      return;
    }
    packets.setResult(sequence, PACKET_STATE.received, delayNs);
    this.#addResponse(bucket, sequence, 'received');
  }

  #addResponse(bucket: OpenPacketBucket, sequence: number, counter: 'received' | 'errors'): void {
    const delayNs = this.#packets.getDelayNs(sequence);
    if (this.#extra.has(sequence)) {
      bucket.extraDelayMaxNs = Math.max(bucket.extraDelayMaxNs ?? 0, delayNs);
      return;
    }
    bucket[counter] += 1;
    addDelay(bucket, delayNs);
  }

  #receiveAfterClosing(sequence: number, lateCounts: Map<number, number>): void {
    if (this.#extra.has(sequence)) return;
    const index = partitionPoint(this.#lossyBuckets, ({ endSequence }) => endSequence > sequence);
    const bucket = this.#lossyBuckets[index];
    if (bucket !== undefined && sequence >= bucket.firstSequence) increment(lateCounts, bucket.startNs);
  }

  #evaluateDecidedPackets(completeToNs: number): void {
    const packets = this.#packets;
    for (; this.#cursor < packets.endSequence; this.#cursor += 1) {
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
    const gapNs = findSendGap(this.#evaluatedSentNs, sentNs, this.#options.intervalNs);
    this.#evaluatedSentNs = sentNs;
    if (gapNs !== undefined) {
      this.#gapEndNs = sentNs;
      this.#publish(null, null, gapNs, knownNs);
      this.#options.flows?.publish(null, gapNs, knownNs);
    }
    const arrivalsNs = this.#options.flows?.rounds.takeArrivals(sequence);
    if (arrivalsNs !== undefined) {
      if (answered === false) this.#lostCounts.set(sequence, countLostFlows(arrivalsNs));
      this.#options.flows?.publish(answered === null ? null : arrivalsNs, sentNs, knownNs);
    }
    if (answered === true && this.#options.skipsBuckets === true) this.#reportWait(sequence, knownNs);
    let ok = answered;
    if (this.#options.windowNs > 0)
      ok = this.#extra.has(sequence) ? this.#lastOk : this.#advanceWindow(sequence, answered);
    this.#publish(answered, sentNs - this.#options.windowNs < this.#gapEndNs ? null : ok, sentNs, knownNs);
  }

  #reportWait(sequence: number, knownNs: number): void {
    this.#waitReporter ??= new WaitReporter(this.#options.intervalNs ?? 0);
    this.#waitReporter.add(this.#packets.getSentNs(sequence), this.#packets.getDelayNs(sequence), (wait) =>
      this.#sink.onWait?.(wait, knownNs),
    );
  }

  #publish(answered: boolean | null, ok: boolean | null, sentNs: number, knownNs: number): void {
    if (answered !== this.#lastAnswered) this.#sink.onAnsweredChange(answered, sentNs, knownNs);
    this.#lastAnswered = answered;
    if (!this.#isWindowFull || ok === this.#lastOk) return;
    this.#lastOk = ok;
    this.#sink.onOkChange(ok, sentNs, knownNs);
  }

  /**
   * Moves the window so that it ends with this packet, and returns whether its loss is acceptable. The result is not
   * used until the first window is full.
   */
  #advanceWindow(sequence: number, answered: boolean | null): boolean | null {
    const packets = this.#packets;
    const sentNs = packets.getSentNs(sequence);
    this.#windowSent += 1;
    if (answered === null) this.#windowUnknown += 1;
    else if (!answered) this.#windowLost += this.#lostCounts.get(sequence) ?? 1;
    const { windowNs, intervalNs = 0 } = this.#options;
    // Packets are slightly closer together than planned, which must not add one to the window.
    const startNs = sentNs - windowNs + Math.min(intervalNs, windowNs) / 2;
    while (packets.getSentNs(this.#windowFirst) <= startNs) {
      const state = packets.getState(this.#windowFirst);
      const isExtra = this.#extra.has(this.#windowFirst);
      const lostCount = this.#lostCounts.get(this.#windowFirst) ?? 1;
      this.#isWindowFull = true;
      this.#windowFirst += 1;
      // The state is `none` if `finish` has excluded the packet.
      if (state === PACKET_STATE.none || isExtra) continue;
      this.#windowSent -= 1;
      if (state === PACKET_STATE.unknown) this.#windowUnknown -= 1;
      else if (state !== PACKET_STATE.received) this.#windowLost -= lostCount;
    }
    const { lossBelow, flows } = this.#options;
    const flowCount = flows?.rounds.flowCount ?? 1;
    const sentCount = this.#windowSent * flowCount;
    // The result is known only if it is the same whether the inconclusive packets count as received or as lost.
    const isOkAtBest = this.#windowLost / sentCount < lossBelow;
    const isOkAtWorst = (this.#windowLost + this.#windowUnknown * flowCount) / sentCount < lossBelow;
    return isOkAtBest === isOkAtWorst ? isOkAtBest : null;
  }

  #reportBuckets(sentToNs: number, completeToNs: number): void {
    const { endSequence } = this.#packets;
    const undecidedFromNs =
      this.#cursor < endSequence ? this.#getBucketStartNs(this.#packets.getSentNs(this.#cursor)) : Infinity;
    for (const bucket of this.#buckets) {
      const endNs = bucket.startNs + NS_PER_S;
      if (bucket.isDecided || sentToNs < endNs || undecidedFromNs < endNs) continue;
      bucket.isDecided = true;
      if (this.#options.skipsBuckets !== true)
        this.#sink.onBucketDecided({ ...summarizeBucket(bucket), ...this.#getFlowLoss(bucket) }, completeToNs);
    }
    const graceNs = NS_PER_S + LATE_PACKET_TIMEOUT_FACTOR * this.#options.timeoutNs;
    for (;;) {
      const first = this.#buckets[0];
      if (first === undefined || !first.isDecided || first.startNs + graceNs > completeToNs) return;
      this.#buckets.shift();
      this.#closeBucket(first, completeToNs);
    }
  }

  #getFlowLoss({ firstSequence, endSequence, sent }: OpenPacketBucket): Pick<PacketBucket, 'lossRatio'> {
    const { flows } = this.#options;
    if (flows === undefined || sent === 0) return {};
    let lostCount = 0;
    for (let sequence = firstSequence; sequence < endSequence; sequence += 1) {
      if (!this.#extra.has(sequence)) lostCount += this.#lostCounts.get(sequence) ?? 0;
    }
    return { lossRatio: lostCount / (sent * flows.rounds.flowCount) };
  }

  #dropOldPackets(): void {
    const oldestNs = this.#buckets[0]?.startNs ?? Infinity;
    const packets = this.#packets;
    const firstNeeded = this.#options.windowNs === 0 ? this.#cursor : this.#windowFirst;
    while (
      packets.firstSequence < firstNeeded &&
      this.#getBucketStartNs(packets.getSentNs(packets.firstSequence)) < oldestNs
    ) {
      this.#lostCounts.delete(packets.firstSequence);
      packets.dropFirst();
    }
  }

  /** Returns the bucket for `sentNs`. Creates it if necessary, together with any empty buckets before it. */
  #getOrCreateBucket(sentNs: number): OpenPacketBucket {
    const startNs = this.#getBucketStartNs(sentNs);
    const last = this.#buckets.at(-1);
    if (last?.startNs === startNs) return last;
    let nextNs = last === undefined ? startNs : last.startNs + NS_PER_S;
    for (; nextNs <= startNs; nextNs += NS_PER_S) this.#buckets.push(createEmptyBucket(nextNs));
    return this.#buckets.at(-1)!;
  }

  /** Returns undefined for an extra packet. */
  #findCountingBucket(sequence: number): OpenPacketBucket | undefined {
    return this.#extra.has(sequence) ? undefined : this.#findBucket(this.#packets.getSentNs(sequence));
  }

  #findBucket(sentNs: number): OpenPacketBucket | undefined {
    const firstNs = this.#buckets[0]?.startNs ?? 0;
    return this.#buckets[(this.#getBucketStartNs(sentNs) - firstNs) / NS_PER_S];
  }

  /** Returns the start of the one-second bucket in which a packet counts. */
  #getBucketStartNs(sentNs: number): number {
    const dueNs = sentNs + (this.#options.earlyToleranceNs ?? 0);
    return Math.floor(dueNs / NS_PER_S) * NS_PER_S;
  }
}

function createEmptyBucket(startNs: number): OpenPacketBucket {
  const counts = { sent: 0, received: 0, late: 0, unknown: 0, errors: 0, delaySumNs: 0 };
  const range = { firstSequence: 0, endSequence: 0 };
  return { startNs, ...counts, ...range, delayMinNs: Infinity, delayMaxNs: -Infinity, isDecided: false };
}

function addDelay(bucket: OpenPacketBucket, delayNs: number): void {
  bucket.delaySumNs += delayNs;
  if (delayNs < bucket.delayMinNs) bucket.delayMinNs = delayNs;
  if (delayNs > bucket.delayMaxNs) bucket.delayMaxNs = delayNs;
}

function summarizeBucket(bucket: OpenPacketBucket): PacketBucket {
  const { startNs, sent, received, late, unknown, errors, delayMinNs, delayMaxNs, delaySumNs } = bucket;
  const isEmpty = received + errors === 0;
  return {
    startNs,
    endNs: startNs + NS_PER_S,
    sent,
    received,
    late,
    ...(unknown > 0 && { unknown }),
    ...(errors > 0 && { errors }),
    delayMinNs: isEmpty ? null : delayMinNs,
    delayMeanNs: isEmpty ? null : Math.round(delaySumNs / (received + errors)),
    delayMaxNs: isEmpty ? null : delayMaxNs,
    ...(bucket.extraDelayMaxNs !== undefined && { extraDelayMaxNs: bucket.extraDelayMaxNs }),
  };
}

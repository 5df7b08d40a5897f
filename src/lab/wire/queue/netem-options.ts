import { NETEM_LOSS, TCA_NETEM } from '../../../base/linux/rtnetlink/describe-netem.ts';
import { U32_MAX, attribute } from '../../../base/linux/netlink/message.ts';
import { buildDelayTable, type DelayTable, type JitterPart } from '../../../model/desired-state/delay-table.ts';
import { NEUTRAL_NETEM, type LossModel, type NetemSettings } from '../../../model/desired-state/direction-state.ts';

/**
 * Encodes netem's TCA_OPTIONS for little-endian hosts. See linux/pkt_sched.h and `netem_change` in sch_netem.c.
 * Every attribute is always sent, because a change treats omitted ones inconsistently. Correlation, reorder, corrupt,
 * rate, slot, ecn and the distribution keep their values, while delay, jitter, loss, duplicate, gap and limit are
 * reset.
 */

/**
 * A rate that no lab link reaches, set together with every delay. With a rate, netem preserves frame order despite
 * jitter or a shortened delay. In a test with 200 changes between 20 ms and 0, 1914 of 10,400 frames were reordered
 * without it, and none with it.
 */
export const ORDER_PRESERVING_RATE_BIT_PER_SEC = 10e9;

/** The maximum number of frames that a netem holds, unless it serves as a queue. Frames above the limit are lost. */
export const NETEM_LIMIT_PACKETS = 100_000;

export interface NetemOptions {
  readonly limitPackets?: number;
  /** Preserves order even without a delay. This is needed while frames from an earlier, longer delay are queued. */
  readonly keepOrder?: boolean;
  /** Seeds the netem's random numbers. Set it when the netem is created. Kernels before 6.6 ignore it. */
  readonly seed?: bigint;
}

/** Encodes the TCA_OPTIONS payload that fully configures a netem. */
export function encodeNetemOptions(netem: NetemSettings, options: NetemOptions = {}): Buffer {
  const { limitPackets = NETEM_LIMIT_PACKETS, keepOrder = false, seed } = options;
  const jitter = jitterTable(netem.jitters);
  const mustKeepOrder = keepOrder || netem.delayNs > 0 || jitter.jitterNs > 0;
  const rate = netem.rateBitPerSec > 0 ? netem.rateBitPerSec : mustKeepOrder ? ORDER_PRESERVING_RATE_BIT_PER_SEC : 0;
  return Buffer.concat([
    // Delay and jitter are given here in 64 ns ticks, for kernels that lack the 64-bit attributes.
    encodeWords([
      toTicks(netem.delayNs),
      limitPackets,
      0, // Loss: an nftables rule applies random loss.
      netem.reorderRatio > 0 ? netem.reorderGap : 0,
      0, // Duplicate: also an nftables rule, because netem's copies would re-enter at the root qdisc.
      toTicks(jitter.jitterNs),
    ]),
    attribute(TCA_NETEM.CORR, encodeWords([0, 0, 0])),
    attribute(TCA_NETEM.REORDER, encodeWords([encodeProbability(netem.reorderRatio), 0])),
    attribute(TCA_NETEM.CORRUPT, encodeWords([encodeProbability(netem.corruptRatio), 0])),
    ...lossAttributes(netem.loss),
    ...rateAttributes(rate),
    attribute(TCA_NETEM.ECN, encodeWords([0])),
    attribute(TCA_NETEM.LATENCY64, encodeInt64(netem.delayNs)),
    attribute(TCA_NETEM.JITTER64, encodeInt64(jitter.jitterNs)),
    attribute(TCA_NETEM.SLOT, encodeSlot(netem.slotMinNs, netem.slotMaxNs)),
    ...(seed === undefined ? [] : [attribute(TCA_NETEM.PRNG_SEED, encodeUint64(seed))]),
    // The table is unused without jitter.
    ...(jitter.jitterNs === 0 ? [] : [attribute(TCA_NETEM.DELAY_DIST, encodeTable(jitter.table))]),
  ]);
}

const delayTableCache = new Map<string, DelayTable>();

/** The encoded options of a netem that has no effect. */
export const NEUTRAL_NETEM_OPTIONS: Buffer = encodeNetemOptions(NEUTRAL_NETEM);

/** Returns a cached delay table. Computing one takes up to 50 ms because of the convolution. */
export function jitterTable(jitters: readonly JitterPart[]): DelayTable {
  return delayTableCache.getOrInsertComputed(JSON.stringify(jitters), () => buildDelayTable(jitters));
}

function lossAttributes(loss: LossModel): readonly Buffer[] {
  switch (loss.type) {
    case 'none':
      // Omitting the attribute removes the loss model.
      return [];
    case 'gemodel': {
      const model = [loss.p, loss.r, 1 - loss.lossBad, loss.lossGood].map(encodeProbability);
      return [attribute(TCA_NETEM.LOSS, attribute(NETEM_LOSS.GEMODEL, encodeWords(model)))];
    }
    case 'four-state': {
      // In struct tc_netem_gimodel, p14 comes before p23.
      const model = [loss.p13, loss.p31, loss.p32, loss.p14, loss.p23].map(encodeProbability);
      return [attribute(TCA_NETEM.LOSS, attribute(NETEM_LOSS.FOUR_STATE, encodeWords(model)))];
    }
    default:
      return loss satisfies never;
  }
}

/** The rate is in bytes per second, and netem uses the larger of the two attributes. */
function rateAttributes(bitPerSec: number): readonly Buffer[] {
  const bytes = bitPerSec === 0 ? 0 : Math.max(1, Math.round(bitPerSec / 8));
  return [
    attribute(TCA_NETEM.RATE, encodeWords([Math.min(bytes, U32_MAX), 0, 0, 0])),
    attribute(TCA_NETEM.RATE64, encodeInt64(bytes)),
  ];
}

/** Encodes a struct tc_netem_slot: min_delay, max_delay, max_packets, max_bytes, dist_delay and dist_jitter. */
function encodeSlot(minNs: number, maxNs: number): Buffer {
  return Buffer.concat([encodeInt64(minNs), encodeInt64(maxNs), encodeWords([0, 0]), encodeInt64(0), encodeInt64(0)]);
}

/** Scales a ratio to netem's range, in which 2^32 - 1 means 100%. */
function encodeProbability(ratio: number): number {
  return Math.max(0, Math.min(U32_MAX, Math.round(ratio * U32_MAX)));
}

function toTicks(ns: number): number {
  return Math.min(U32_MAX, Math.round(ns / 64));
}

function encodeWords(values: readonly number[]): Buffer {
  const buffer = Buffer.alloc(values.length * 4);
  for (const [i, value] of values.entries()) buffer.writeUInt32LE(value, i * 4);
  return buffer;
}

function encodeInt64(value: number): Buffer {
  return encodeUint64(BigInt(Math.round(value)));
}

function encodeUint64(value: bigint): Buffer {
  const buffer = Buffer.alloc(8);
  buffer.writeBigUInt64LE(BigInt.asUintN(64, value));
  return buffer;
}

/** Returns the table's bytes without conversion, because the host is little-endian. */
function encodeTable(table: Int16Array): Buffer {
  return Buffer.from(table.buffer, table.byteOffset, table.byteLength);
}

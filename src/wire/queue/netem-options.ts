import { NETEM_LOSS, TCA_NETEM } from '../../linux/rtnetlink/describe-netem.ts';
import { U32_MAX, attribute } from '../../linux/netlink/message.ts';
import { buildDelayTable } from '../../desired-state/delay-table.ts';
import type { DelayTable, JitterPart } from '../../desired-state/delay-table.ts';
import type { LossModel, NetemSettings } from '../../desired-state/direction-state.ts';

/**
 * TCA_OPTIONS of netem (linux/pkt_sched.h, sch_netem.c `netem_change`), little-endian hosts. A change is not "set":
 * correlation, reorder, corrupt, rate, slot, ecn and the distribution stay when they are not given, while delay,
 * jitter, loss, duplicate, gap and limit are reset. So every attribute is always sent.
 */

/**
 * A rate that no lab link reaches, given with every delay: with a rate netem keeps the order of frames, so that
 * neither jitter nor a shorter delay lets a frame overtake another (measured: 200 changes of 20 ms to 0 and back
 * without it reorder 1914 of 10,400 frames, with it none).
 */
export const HITLESS_RATE_BIT_PER_SEC = 10e9;

/** Frames that an impairment holds at most; never lowered (what is queued above a lower limit is lost). */
export const NETEM_LIMIT_PACKETS = 100_000;

export interface NetemOptions {
  readonly limitPackets?: number;
  /** order is kept although nothing is delayed: while frames of an earlier, longer delay wait */
  readonly keepOrder?: boolean;
  /** seeds the netem's random numbers (kernel 6.6 or newer, ignored by older ones); give it when the netem is made */
  readonly seed?: bigint;
}

/** The payload of TCA_OPTIONS for a netem that does exactly this. */
export function encodeNetemOptions(netem: NetemSettings, options: NetemOptions = {}): Buffer {
  const { limitPackets = NETEM_LIMIT_PACKETS, keepOrder = false, seed } = options;
  const jitter = jitterTable(netem.jitters);
  const ordered = keepOrder || netem.delayNs > 0 || jitter.jitterNs > 0;
  const rate =
    netem.rateBitPerSec > 0 ? netem.rateBitPerSec : ordered ? HITLESS_RATE_BIT_PER_SEC : 0;
  return Buffer.concat([
    // the 64-bit attributes carry delay and jitter; here in ticks of 64 ns for kernels that lack them
    encodeWords([
      toTicks(netem.delayNs),
      limitPackets,
      0, // loss: the plain ratio is a rule of nftables
      netem.reorderRatio > 0 ? netem.reorderGap : 0,
      0, // duplicate: nftables again; netem's copies would start over at the root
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
    // without jitter the table is not looked at
    ...(jitter.jitterNs === 0 ? [] : [attribute(TCA_NETEM.DELAY_DIST, encodeTable(jitter.table))]),
  ]);
}

const tables = new Map<string, DelayTable>();

/** Tables take up to 50 ms to make (a convolution): each is made once. */
export function jitterTable(jitters: readonly JitterPart[]): DelayTable {
  const key = JSON.stringify(jitters);
  let table = tables.get(key);
  if (table === undefined) {
    table = buildDelayTable(jitters);
    tables.set(key, table);
  }
  return table;
}

function lossAttributes(loss: LossModel): readonly Buffer[] {
  switch (loss.type) {
    case 'none':
      // no attribute: this is how a model is taken away
      return [];
    case 'gemodel': {
      const model = [loss.p, loss.r, 1 - loss.lossBad, loss.lossGood].map(encodeProbability);
      return [attribute(TCA_NETEM.LOSS, attribute(NETEM_LOSS.GEMODEL, encodeWords(model)))];
    }
    case 'four-state': {
      // struct tc_netem_gimodel has p14 before p23
      const model = [loss.p13, loss.p31, loss.p32, loss.p14, loss.p23].map(encodeProbability);
      return [attribute(TCA_NETEM.LOSS, attribute(NETEM_LOSS.FOUR_STATE, encodeWords(model)))];
    }
    default:
      return loss satisfies never;
  }
}

/** netem counts bytes per second, and takes the larger of the two attributes. */
function rateAttributes(bitPerSec: number): readonly Buffer[] {
  const bytes = bitPerSec === 0 ? 0 : Math.max(1, Math.round(bitPerSec / 8));
  return [
    attribute(TCA_NETEM.RATE, encodeWords([Math.min(bytes, U32_MAX), 0, 0, 0])),
    attribute(TCA_NETEM.RATE64, encodeInt64(bytes)),
  ];
}

/** struct tc_netem_slot: min_delay, max_delay, max_packets, max_bytes, dist_delay, dist_jitter */
function encodeSlot(minNs: number, maxNs: number): Buffer {
  return Buffer.concat([
    encodeInt64(minNs),
    encodeInt64(maxNs),
    encodeWords([0, 0]),
    encodeInt64(0),
    encodeInt64(0),
  ]);
}

/** A ratio as netem has it: 2^32 - 1 is always. */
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

/** The table as it is in memory: hosts are little-endian. */
function encodeTable(table: Int16Array): Buffer {
  return Buffer.from(table.buffer, table.byteOffset, table.byteLength);
}

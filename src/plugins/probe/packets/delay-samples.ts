/**
 * The delay of every packet or request of one second, as a compact string for the event log.
 *
 * The string is a list of slots, separated by spaces: `GAP:BUCKETS`, or `GAP:BUCKETS*N` for N equal slots in a row.
 * - GAP is the send time in µs, relative to the previous slot or to the start of the second.
 * - BUCKETS is a comma-separated histogram of `STEP` or `STEPxCOUNT`. STEP is the bucket index, relative to the previous
 *   bucket of the slot. `-` stands for packets that did not arrive in time.
 *
 * Bucket i holds the delays that round to (1.01^i - 1) µs. At high rates, one slot holds all packets of 100 ms.
 */

import { increment } from '../../../base/collections/maps.ts';

const BUCKET_GROWTH = 0.01;
const MAX_INDIVIDUAL_PACKETS = 250;
const SLOT_US = 100_000;
const LOST = -1;

export interface PacketDelay {
  /** The send time, relative to the start of the second. */
  readonly offsetNs: number;
  /** Null if the packet did not arrive in time. */
  readonly delayNs: number | null;
}

export interface EncodedDelays {
  readonly delays: string;
  /** The length of a slot. Absent if each slot is the exact send time of its packets. */
  readonly delaySlotNs?: number;
}

/** `count` packets with the same delay, in the slot that starts at `offsetNs`. */
export interface DelaySample extends PacketDelay {
  readonly count: number;
}

/** Encodes the delays of one second. The packets must be in send order. */
export function encodeDelays(packets: readonly PacketDelay[]): EncodedDelays {
  const isGrouped = packets.length > MAX_INDIVIDUAL_PACKETS;
  const slotUs = isGrouped ? SLOT_US : 1;
  const getSlotUs = (i: number): number => Math.floor(Math.round(packets[i]!.offsetNs / 1e3) / slotUs) * slotUs;
  // A slot with one packet has its bucket instead of a text, because most such slots only repeat the previous one.
  const runs: { readonly gapUs: number; readonly histogram: string | number; repeats: number }[] = [];
  let previousUs = 0;
  for (let first = 0, end = 1; first < packets.length; first = end++) {
    const startUs = getSlotUs(first);
    while (end < packets.length && getSlotUs(end) === startUs) end += 1;
    const histogram = end - first === 1 ? getBucket(packets[first]!) : formatHistogram(packets.slice(first, end));
    const gapUs = startUs - previousUs;
    previousUs = startUs;
    const last = runs[runs.length - 1];
    if (last?.gapUs === gapUs && last.histogram === histogram) last.repeats += 1;
    else runs.push({ gapUs, histogram, repeats: 1 });
  }
  const delays = runs.map(
    ({ gapUs, histogram, repeats }) =>
      `${gapUs}:${histogram === LOST ? '-' : histogram}${repeats === 1 ? '' : `*${repeats}`}`,
  );
  return { delays: delays.join(' '), ...(isGrouped && { delaySlotNs: SLOT_US * 1e3 }) };
}

function getBucket({ delayNs }: PacketDelay): number {
  return delayNs === null ? LOST : toBucket(delayNs);
}

function formatHistogram(packets: readonly PacketDelay[]): string {
  const counts = new Map<number, number>();
  for (const packet of packets) increment(counts, getBucket(packet));
  let previous = 0;
  const entries = [...counts]
    .sort(([a], [b]) => a - b)
    .map(([bucket, count]) => {
      const step = bucket === LOST ? '-' : String(bucket - previous);
      if (bucket !== LOST) previous = bucket;
      return count === 1 ? step : `${step}x${count}`;
    });
  return entries.join(',');
}

/**
 * Decodes the output of `encodeDelays`.
 * @param range the exact minimum and maximum of the second, which replace the rounded values of their buckets
 * @throws Error if the string is malformed
 */
export function decodeDelays(
  delays: string,
  range: { readonly delayMinNs: number | null; readonly delayMaxNs: number | null },
): readonly DelaySample[] {
  const samples: DelaySample[] = [];
  let offsetNs = 0;
  for (const slot of delays === '' ? [] : delays.split(' ')) {
    const [, gapUs, histogram = '', repeats = '1'] = matchOrThrow(/^(-?\d+):([^*]+)(?:\*(\d{1,5}))?$/, slot);
    const entries = parseHistogram(histogram);
    for (let i = 0; i < Number(repeats); i += 1) {
      offsetNs += Number(gapUs) * 1e3;
      for (const { bucket, count } of entries) {
        samples.push({ offsetNs, count, delayNs: bucket === LOST ? null : toDelayNs(bucket, range) });
      }
    }
  }
  return samples;
}

function parseHistogram(text: string): readonly { readonly bucket: number; readonly count: number }[] {
  let bucket = 0;
  return text.split(',').map((entry) => {
    const [, step, count = '1'] = matchOrThrow(/^(-|\d+)(?:x(\d+))?$/, entry);
    if (step !== '-') bucket += Number(step);
    return { bucket: step === '-' ? LOST : bucket, count: Number(count) };
  });
}

function matchOrThrow(syntax: RegExp, text: string): RegExpExecArray {
  const match = syntax.exec(text);
  if (match === null) throw new Error(`the event log has malformed packet delays: '${text}'`);
  return match;
}

/** Returns the maximum difference between a decoded delay and the measured delay: 1 % plus 1 µs. */
export function delayErrorNs(delayNs: number): number {
  return delayNs * BUCKET_GROWTH + 1e3;
}

/** Rounds to whole microseconds first, so that timestamp noise does not make equal slots differ. */
function toBucket(delayNs: number): number {
  const delayUs = Math.max(0, Math.round(delayNs / 1e3));
  return Math.round(Math.log1p(delayUs) / Math.log1p(BUCKET_GROWTH));
}

function toDelayNs(bucket: number, { delayMinNs, delayMaxNs }: Parameters<typeof decodeDelays>[1]): number {
  if (delayMaxNs !== null && bucket === toBucket(delayMaxNs)) return delayMaxNs;
  if (delayMinNs !== null && bucket === toBucket(delayMinNs)) return delayMinNs;
  return Math.round(((1 + BUCKET_GROWTH) ** bucket - 1) * 1e3);
}

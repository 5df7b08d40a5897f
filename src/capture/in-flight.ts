import { partitionPoint } from '../collections/partition-point.ts';
import type { ActiveWireFaults } from './fault-timeline.ts';

/** A frame that has entered a wire. */
export interface EnteredFrame {
  /** among all frames */
  readonly index: number;
  readonly tNs: number;
  readonly key: number;
  readonly acting: ActiveWireFaults;
}

/** One that may leave as another: it is known by what of it is the same. */
interface CorruptibleFrame extends EnteredFrame {
  readonly bytes: Uint8Array;
}

/** Twice the frames that a link's queue holds unless a lab says otherwise. */
const MAX_COMPARED = 2000;

/** Frames that have entered one direction of a wire and not left it: they are on their way, or lost. */
export class InFlightFrames {
  /** by content, the oldest first */
  readonly #byKey = new Map<number, EnteredFrame[]>();
  #corruptible: CorruptibleFrame[] = [];

  add(entered: EnteredFrame, bytes: Uint8Array): void {
    const identical = this.#byKey.get(entered.key);
    if (identical === undefined) this.#byKey.set(entered.key, [entered]);
    else identical.push(entered);
    if (entered.acting.corrupting.length > 0)
      this.#corruptible.push({ ...entered, bytes: Uint8Array.from(bytes) });
  }

  has(key: number): boolean {
    return this.#byKey.has(key);
  }

  /** Of those with this content the one that entered nearest to a moment. */
  nearest(key: number, tNs: number): EnteredFrame | undefined {
    const identical = this.#byKey.get(key) ?? [];
    const at = partitionPoint(identical, (entered) => entered.tNs > tNs);
    const [before, after] = [identical[at - 1], identical[at]];
    if (before === undefined || after === undefined) return before ?? after;
    return after.tNs - tNs <= tNs - before.tNs ? after : before;
  }

  /** The one that these bytes were before netem corrupted them; of several the one that entered nearest to a moment. */
  findCorruptedOriginal(bytes: Uint8Array, tNs: number): EnteredFrame | undefined {
    const at = partitionPoint(this.#corruptible, (entered) => entered.tNs > tNs);
    return this.#corruptible
      .slice(Math.max(0, at - MAX_COMPARED / 2), at + MAX_COMPARED / 2)
      .map((entered) => ({ entered, words: countCorruptedWords(entered.bytes, bytes) }))
      .filter(({ words }) => words !== Infinity)
      .sort(
        (a, b) =>
          a.words - b.words || Math.abs(a.entered.tNs - tNs) - Math.abs(b.entered.tNs - tNs),
      )[0]?.entered;
  }

  remove({ key, index }: EnteredFrame): void {
    const identical = this.#byKey.get(key) ?? [];
    for (const frames of [identical, this.#corruptible]) {
      const at = partitionPoint(frames, (entered) => entered.index >= index);
      if (frames[at]?.index === index) frames.splice(at, 1);
    }
    if (identical.length === 0) this.#byKey.delete(key);
  }

  /** Removes all that entered before a moment, and gives them. */
  *takeBefore(tNs: number): Generator<EnteredFrame> {
    this.#corruptible = this.#corruptible.filter((entered) => entered.tNs >= tNs);
    for (const [key, identical] of this.#byKey) {
      yield* identical.splice(
        0,
        partitionPoint(identical, (entered) => entered.tNs >= tNs),
      );
      if (identical.length === 0) this.#byKey.delete(key);
    }
  }
}

/**
 * In how many words of 16 bits two frames differ; Infinity where that is not netem's doing. It flips one bit, after it has
 * filled in the checksum that the sender left to the device.
 */
function countCorruptedWords(sent: Uint8Array, received: Uint8Array): number {
  if (sent.length !== received.length) return Infinity;
  const differences: number[] = [];
  const byteAt = (at: number): number => (sent[at] ?? 0) ^ (received[at] ?? 0);
  for (let at = 0; at < sent.length; at += 2) {
    const bits = (byteAt(at) << 8) | byteAt(at + 1);
    if (bits !== 0 && differences.push(bits) > 2) return Infinity;
  }
  const hasOneBit = differences.some((bits) => (bits & (bits - 1)) === 0);
  return differences.length === 1 || hasOneBit ? differences.length : Infinity;
}

/** By content. FNV-1a, two of them: 52 bits */
export function hashFrame(bytes: Uint8Array): number {
  let a = 0x811c9dc5;
  let b = 0x1234567;
  for (const byte of bytes) {
    a = Math.imul(a ^ byte, 0x01000193);
    b = Math.imul(b ^ byte, 0x0100019d) + 1;
  }
  return (a >>> 6) * 2 ** 26 + (b >>> 6);
}

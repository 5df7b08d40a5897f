import { partitionPoint } from '../../base/collections/partition-point.ts';
import type { ActiveWireFaults } from './fault-timeline.ts';

/** A frame that was captured as it entered a link, with the faults that were active at that time. */
export interface EnteredFrame {
  /** The index among all captured frames. */
  readonly index: number;
  readonly tNs: number;
  /** The hash of the frame's content, from `hashFrame`. */
  readonly key: number;
  readonly faults: ActiveWireFaults;
}

/** A frame that a fault may corrupt. Its bytes are kept so that the corrupted version can be matched. */
interface CorruptibleFrame extends EnteredFrame {
  readonly bytes: Uint8Array;
}

/** The maximum number of frames to compare with a corrupted frame. It is twice the default size of a link's queue. */
const MAX_CORRUPTION_CANDIDATES = 2000;

/** The frames that have entered one direction of a link but have not left it. They are still in transit, or lost. */
export class InFlightFrames {
  /** Keyed by content hash, oldest first. */
  readonly #framesByHash = new Map<number, EnteredFrame[]>();
  #corruptible: CorruptibleFrame[] = [];

  add(entered: EnteredFrame, bytes: Uint8Array): void {
    const identical = this.#framesByHash.get(entered.key);
    if (identical === undefined) this.#framesByHash.set(entered.key, [entered]);
    else identical.push(entered);
    if (entered.faults.corrupting.length > 0) this.#corruptible.push({ ...entered, bytes: Uint8Array.from(bytes) });
  }

  has(key: number): boolean {
    return this.#framesByHash.has(key);
  }

  /** Returns the frame with this content that entered closest to `tNs`. */
  findNearest(key: number, tNs: number): EnteredFrame | undefined {
    const identical = this.#framesByHash.get(key) ?? [];
    const position = partitionPoint(identical, (entered) => entered.tNs > tNs);
    const [before, after] = [identical[position - 1], identical[position]];
    if (before === undefined || after === undefined) return before ?? after;
    return after.tNs - tNs <= tNs - before.tNs ? after : before;
  }

  /**
   * Finds the frame that netem corrupted into these bytes. Among equally similar frames, it picks the one that entered
   * closest to `tNs`.
   */
  findCorruptedOriginal(bytes: Uint8Array, tNs: number): EnteredFrame | undefined {
    const position = partitionPoint(this.#corruptible, (entered) => entered.tNs > tNs);
    return this.#corruptible
      .slice(Math.max(0, position - MAX_CORRUPTION_CANDIDATES / 2), position + MAX_CORRUPTION_CANDIDATES / 2)
      .map((entered) => ({ entered, words: countCorruptedWords(entered.bytes, bytes) }))
      .filter(({ words }) => words !== Infinity)
      .sort((a, b) => a.words - b.words || Math.abs(a.entered.tNs - tNs) - Math.abs(b.entered.tNs - tNs))[0]?.entered;
  }

  remove({ key, index }: EnteredFrame): void {
    const identical = this.#framesByHash.get(key) ?? [];
    for (const frames of [identical, this.#corruptible]) {
      const position = partitionPoint(frames, (entered) => entered.index >= index);
      if (frames[position]?.index === index) frames.splice(position, 1);
    }
    if (identical.length === 0) this.#framesByHash.delete(key);
  }

  /** Removes and yields all frames that entered before `tNs`. */
  *takeBefore(tNs: number): Generator<EnteredFrame> {
    this.#corruptible = this.#corruptible.filter((entered) => entered.tNs >= tNs);
    for (const [key, identical] of this.#framesByHash) {
      const count = partitionPoint(identical, (entered) => entered.tNs >= tNs);
      yield* identical.splice(0, count);
      if (identical.length === 0) this.#framesByHash.delete(key);
    }
  }
}

/**
 * Returns the number of 16-bit words in which two frames differ, or Infinity if netem cannot have caused the
 * difference. Netem first fills in an offloaded checksum and then flips one bit.
 */
function countCorruptedWords(sent: Uint8Array, received: Uint8Array): number {
  if (sent.length !== received.length) return Infinity;
  const differences: number[] = [];
  const xorAt = (position: number): number => (sent[position] ?? 0) ^ (received[position] ?? 0);
  for (let position = 0; position < sent.length; position += 2) {
    const bits = (xorAt(position) << 8) | xorAt(position + 1);
    if (bits !== 0 && differences.push(bits) > 2) return Infinity;
  }
  const hasOneBit = differences.some((bits) => (bits & (bits - 1)) === 0);
  return differences.length === 1 || hasOneBit ? differences.length : Infinity;
}

/** Hashes a frame's content to 52 bits, with two FNV-1a variants. */
export function hashFrame(bytes: Uint8Array): number {
  let a = 0x811c9dc5;
  let b = 0x1234567;
  for (const byte of bytes) {
    a = Math.imul(a ^ byte, 0x01000193);
    b = Math.imul(b ^ byte, 0x0100019d) + 1;
  }
  return (a >>> 6) * 2 ** 26 + (b >>> 6);
}

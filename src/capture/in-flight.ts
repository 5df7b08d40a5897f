import { firstWhere } from '../first-where.ts';
import type { Acting } from './wire-faults.ts';

/** A frame that has entered a wire. */
export interface Entered {
  /** among all frames */
  readonly index: number;
  readonly tNs: number;
  readonly key: number;
  readonly acting: Acting;
}

/** One that may leave as another: it is known by what of it is the same. */
interface Exposed extends Entered {
  readonly bytes: Uint8Array;
}

/** Twice the frames that a link's queue holds unless a lab says otherwise. */
const MOST_COMPARED = 2000;

/** Frames that have entered one direction of a wire and not left it: they are on their way, or lost. */
export class InFlight {
  /** by content, the oldest first */
  readonly #alike = new Map<number, Entered[]>();
  #exposed: Exposed[] = [];

  add(entered: Entered, bytes: Uint8Array): void {
    const alike = this.#alike.get(entered.key);
    if (alike === undefined) this.#alike.set(entered.key, [entered]);
    else alike.push(entered);
    if (entered.acting.corrupting.length > 0)
      this.#exposed.push({ ...entered, bytes: Uint8Array.from(bytes) });
  }

  has(key: number): boolean {
    return this.#alike.has(key);
  }

  /** Of those with this content the one that entered nearest to a moment. */
  nearest(key: number, tNs: number): Entered | undefined {
    const alike = this.#alike.get(key) ?? [];
    const at = firstWhere(alike, (entered) => entered.tNs > tNs);
    const [before, after] = [alike[at - 1], alike[at]];
    if (before === undefined || after === undefined) return before ?? after;
    return after.tNs - tNs <= tNs - before.tNs ? after : before;
  }

  /** The one that these bytes were before netem corrupted them; of several the one that entered nearest to a moment. */
  original(bytes: Uint8Array, tNs: number): Entered | undefined {
    const at = firstWhere(this.#exposed, (entered) => entered.tNs > tNs);
    return this.#exposed
      .slice(Math.max(0, at - MOST_COMPARED / 2), at + MOST_COMPARED / 2)
      .map((entered) => ({ entered, words: corruptedWords(entered.bytes, bytes) }))
      .filter(({ words }) => words !== Infinity)
      .sort(
        (a, b) =>
          a.words - b.words || Math.abs(a.entered.tNs - tNs) - Math.abs(b.entered.tNs - tNs),
      )[0]?.entered;
  }

  remove({ key, index }: Entered): void {
    const alike = this.#alike.get(key) ?? [];
    for (const frames of [alike, this.#exposed]) {
      const at = firstWhere(frames, (entered) => entered.index >= index);
      if (frames[at]?.index === index) frames.splice(at, 1);
    }
    if (alike.length === 0) this.#alike.delete(key);
  }

  /** Removes all that entered before a moment, and gives them. */
  *takeBefore(tNs: number): Generator<Entered> {
    this.#exposed = this.#exposed.filter((entered) => entered.tNs >= tNs);
    for (const [key, alike] of this.#alike) {
      yield* alike.splice(
        0,
        firstWhere(alike, (entered) => entered.tNs >= tNs),
      );
      if (alike.length === 0) this.#alike.delete(key);
    }
  }
}

/**
 * In how many words of 16 bits two frames differ; Infinity where that is not netem's doing. It flips one bit, after it has
 * filled in the checksum that the sender left to the device.
 */
function corruptedWords(sent: Uint8Array, received: Uint8Array): number {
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
export function keyOf(bytes: Uint8Array): number {
  let a = 0x811c9dc5;
  let b = 0x1234567;
  for (const byte of bytes) {
    a = Math.imul(a ^ byte, 0x01000193);
    b = Math.imul(b ^ byte, 0x0100019d) + 1;
  }
  return (a >>> 6) * 2 ** 26 + (b >>> 6);
}

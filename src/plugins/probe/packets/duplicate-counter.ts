import type { PacketBatch } from './packet-tracker.ts';

/** Counts the extra copies of packets. It remembers every packet, because a copy can arrive at any later time. */
export class DuplicateCounter {
  readonly #intervalNs: number;
  /** One bit for each sequence number. */
  #seen = new Uint8Array(1024);
  #total = 0;
  /** Copies that arrive before this time are not counted. */
  countsFromNs = Infinity;

  constructor(intervalNs: number) {
    this.#intervalNs = intervalNs;
  }

  /** Returns the new totals. Copies that arrive close together share one, so that a loop cannot flood the log. */
  add({ receivedSequence, receivedNs }: PacketBatch): readonly { readonly atNs: number; readonly total: number }[] {
    const totals: { readonly atNs: number; total: number }[] = [];
    for (const [i, sequence] of receivedSequence.entries()) {
      const atNs = receivedNs[i] ?? 0;
      if (this.#markSeen(sequence) || atNs < this.countsFromNs) continue;
      this.#total += 1;
      const last = totals.at(-1);
      if (last !== undefined && atNs < last.atNs + this.#intervalNs / 2) last.total = this.#total;
      else totals.push({ atNs, total: this.#total });
    }
    return totals;
  }

  /** Returns true if the packet is new. */
  #markSeen(sequence: number): boolean {
    const [index, bit] = [sequence >>> 3, 1 << (sequence & 7)];
    if (index >= this.#seen.length) {
      const larger = new Uint8Array(2 * index);
      larger.set(this.#seen);
      this.#seen = larger;
    }
    const byte = this.#seen[index] ?? 0;
    this.#seen[index] = byte | bit;
    return (byte & bit) === 0;
  }
}

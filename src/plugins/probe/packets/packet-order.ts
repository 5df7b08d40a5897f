import type { FlowDisordered } from '../../../model/events/routing-events.ts';
import type { PacketBatch } from './packet-tracker.ts';

/** The number of duplicate or out-of-order packets in a batch, and the arrival times of the first and the last one. */
type PacketDisorder = Pick<FlowDisordered, 'count' | 'from' | 'to'>;

/** Detects duplicate and out-of-order packets. They are not lost, but RFC 6412 counts them as impaired. */
export class PacketOrderTracker {
  #highestSequence = -1;

  add({ receivedSequence, receivedNs }: PacketBatch): PacketDisorder | undefined {
    if (isInOrder(receivedSequence, receivedNs, this.#highestSequence)) {
      this.#highestSequence = receivedSequence.at(-1) ?? this.#highestSequence;
      return undefined;
    }
    let disorder: PacketDisorder | undefined;
    const arrivals = Array.from(receivedSequence, (sequence, i) => ({ sequence, atNs: receivedNs[i] ?? 0 }));
    // The batch lists the packets of each receiving socket in turn, so sort them by arrival time.
    for (const { sequence, atNs } of arrivals.sort((a, b) => a.atNs - b.atNs)) {
      if (sequence > this.#highestSequence) this.#highestSequence = sequence;
      else disorder = { count: (disorder?.count ?? 0) + 1, from: disorder?.from ?? atNs, to: atNs };
    }
    return disorder;
  }
}

/** Recognizes the usual batch without sorting it. */
function isInOrder(sequences: Uint32Array, timesNs: Float64Array, highestSequence: number): boolean {
  for (let i = 1; i < sequences.length; i += 1) {
    if (sequences[i]! <= sequences[i - 1]! || timesNs[i]! < timesNs[i - 1]!) return false;
  }
  return (sequences[0] ?? Infinity) > highestSequence;
}

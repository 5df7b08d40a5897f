import type { FlowDisordered } from '../../events/routing-events.ts';
import type { PacketBatch } from './packet-tracker.ts';

type PacketDisorder = Pick<FlowDisordered, 'count' | 'from' | 'to'>;

/** Detects duplicate and out-of-order packets. They are not lost, but RFC 6412 counts them as impaired. */
export class PacketOrderTracker {
  #highestSequence = -1;

  add({ receivedSequence, receivedNs }: PacketBatch): PacketDisorder | undefined {
    let disorder: PacketDisorder | undefined;
    const arrivals = Array.from(receivedSequence, (sequence, i) => ({
      sequence,
      atNs: receivedNs[i] ?? 0,
    }));
    // Multiple receivers are read one after another, so sort by arrival time.
    for (const { sequence, atNs } of arrivals.sort((a, b) => a.atNs - b.atNs)) {
      if (sequence > this.#highestSequence) this.#highestSequence = sequence;
      else disorder = { count: (disorder?.count ?? 0) + 1, from: disorder?.from ?? atNs, to: atNs };
    }
    return disorder;
  }
}

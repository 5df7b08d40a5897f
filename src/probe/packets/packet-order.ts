import type { FlowDisordered } from '../../record/routing-events.ts';
import type { PacketBatch } from './packet-account.ts';

type Disorder = Pick<FlowDisordered, 'count' | 'from' | 'to'>;

/** Finds packets that come twice or after a later one: not lost, but impaired by RFC 6412. */
export class PacketOrder {
  #highest = -1;

  add({ receivedSequence, receivedNs }: PacketBatch): Disorder | undefined {
    let found: Disorder | undefined;
    const arrivals = Array.from(receivedSequence, (sequence, i) => ({
      sequence,
      atNs: receivedNs[i] ?? 0,
    }));
    // several receivers are read one after the other
    for (const { sequence, atNs } of arrivals.sort((a, b) => a.atNs - b.atNs)) {
      if (sequence > this.#highest) this.#highest = sequence;
      else found = { count: (found?.count ?? 0) + 1, from: found?.from ?? atNs, to: atNs };
    }
    return found;
  }
}

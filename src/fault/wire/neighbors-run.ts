import { NeighborListener } from '../../host/neighbor-listener.ts';
import type { NeighborMessage } from '../../host/rtnetlink-neighbor.ts';
import type { StartedLab } from '../../lab/lab.ts';
import type { RoomReport } from '../../wire/room.ts';
import type { Heeded, Listener } from '../heeding.ts';

/** Where a node takes an address to be. */
export interface Neighbor extends NeighborMessage {
  readonly node: string;
}

interface Learned extends Neighbor {
  /** when it was read, and so not later than this; lab ns */
  readonly readNs: number;
  /** undefined: it had it nowhere */
  readonly before: Neighbor | undefined;
}

/** The kernel does not say when it learned something: it is asked so often, whenever there is other news. */
const READ_EVERY_NS = 50e6;

/**
 * Who believes frames that lie about where an address is: hosts by what their ARP caches say, switches by the ports that
 * they have learned addresses at.
 */
export class Neighbors implements Listener {
  readonly #listeners = new Map<string, NeighborListener>();
  readonly #learned: Learned[] = [];
  /** what is so now, by node and address */
  readonly #present = new Map<string, Neighbor>();
  /** reports come later than what they tell of */
  #now = (): number => 0;
  #isWhole = true;
  #readNs = 0;

  onReady(lab: StartedLab, now: () => number): void {
    this.#now = now;
    for (const { name } of lab.topology.nodes) {
      const node = lab.node(name);
      const open = (): void => {
        this.#listeners.get(name)?.close();
        this.#listeners.set(
          name,
          node.inNet(() => new NeighborListener()),
        );
      };
      open();
      node.onNetnsReplaced?.(open);
    }
  }

  onReport({ type }: RoomReport): void {
    const isDue = this.#listeners.size > 0 && this.#now() >= this.#readNs + READ_EVERY_NS;
    if (isDue || type === 'edge') this.#read();
  }

  /** @param isMisled by what was learned since `fromNs`, and by what is so now: does anybody believe the fault? */
  heeded(
    fromNs: number,
    isMisled: (learned: readonly Learned[], present: readonly Neighbor[]) => boolean,
  ): Heeded | null {
    if (this.#listeners.size === 0) return null;
    this.#read();
    const learned = this.#learned.filter(({ readNs }) => readNs >= fromNs);
    const isHit = isMisled(learned, [...this.#present.values()]);
    // what was lost may have been that
    return isHit || this.#isWhole ? { seen: 1, hit: isHit ? 1 : 0 } : null;
  }

  #read(): void {
    this.#readNs = this.#now();
    for (const [node, listener] of this.#listeners) {
      const { news, isWhole } = listener.read();
      this.#isWhole &&= isWhole;
      for (const each of news) {
        const { address, mac, vlan, index } = each;
        const key = `${node} ${String(vlan)} ${address === null ? mac : `${String(index)} ${address}`}`;
        const before = this.#present.get(key);
        if (each.present) this.#present.set(key, { ...each, node });
        else this.#present.delete(key);
        // that a neighbour was heard of again is none
        if (before?.index === index && before.mac === mac && each.present) continue;
        this.#learned.push({ ...each, node, before, readNs: this.#readNs });
      }
    }
  }
}

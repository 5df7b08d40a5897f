import { NeighborListener } from '../../linux/rtnetlink/neighbor-listener.ts';
import type { NeighborMessage } from '../../linux/rtnetlink/neighbor.ts';
import type { StartedLab } from '../../lab/lab.ts';
import type { LinkNamespaceReport } from '../../wire/link-namespace.ts';
import type { ReactionCounts, ReactionListener } from '../reaction.ts';

/** Where a node takes an address to be. */
export interface NodeNeighborEntry extends NeighborMessage {
  readonly node: string;
}

interface NeighborChange extends NodeNeighborEntry {
  /** when it was read, and so not later than this; lab ns */
  readonly readNs: number;
  /** undefined: it had it nowhere */
  readonly before: NodeNeighborEntry | undefined;
}

/** The kernel does not say when it learned something: it is asked so often, whenever there is other news. */
const READ_INTERVAL_NS = 50e6;

/**
 * Who believes frames that lie about where an address is: hosts by what their ARP caches say, switches by the ports that
 * they have learned addresses at.
 */
export class NeighborTracker implements ReactionListener {
  readonly #listeners = new Map<string, NeighborListener>();
  readonly #learned: NeighborChange[] = [];
  /** what is so now, by node and address */
  readonly #present = new Map<string, NodeNeighborEntry>();
  /** reports come later than what they tell of */
  #now = (): number => 0;
  #isComplete = true;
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

  onReport({ type }: LinkNamespaceReport): void {
    const isDue = this.#listeners.size > 0 && this.#now() >= this.#readNs + READ_INTERVAL_NS;
    if (isDue || type === 'edge') this.#read();
  }

  /** @param isMisled by what was learned since `fromNs`, and by what is so now: does anybody believe the fault? */
  measureReaction(
    fromNs: number,
    hasReacted: (
      learned: readonly NeighborChange[],
      present: readonly NodeNeighborEntry[],
    ) => boolean,
  ): ReactionCounts | null {
    if (this.#listeners.size === 0) return null;
    this.#read();
    const learned = this.#learned.filter(({ readNs }) => readNs >= fromNs);
    const isHit = hasReacted(learned, [...this.#present.values()]);
    // what was lost may have been that
    return isHit || this.#isComplete ? { seen: 1, hit: isHit ? 1 : 0 } : null;
  }

  #read(): void {
    this.#readNs = this.#now();
    for (const [node, listener] of this.#listeners) {
      const { news: updates, isWhole } = listener.read();
      this.#isComplete &&= isWhole;
      for (const each of updates) {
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

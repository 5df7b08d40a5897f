import { NeighborListener } from '../../../base/linux/rtnetlink/neighbor-listener.ts';
import type { StartedLab } from '../../../lab/drivers/lab.ts';
import type { LinkNamespaceReport } from '../../../lab/wire/link-namespace.ts';
import type { NeighborMessage } from '../../../base/net/neighbor-message.ts';
import type { ReactionCounts, ReactionListener } from '../reaction.ts';

/** An entry in a node's neighbor cache or MAC table. */
export interface NodeNeighborEntry extends NeighborMessage {
  readonly node: string;
}

interface NeighborChange extends NodeNeighborEntry {
  /** When the change was read, in lab ns. It happened no later than this. */
  readonly readAtNs: number;
  /** The previous entry, if there was one. */
  readonly previousEntry: NodeNeighborEntry | undefined;
}

/**
 * The minimum interval between reads of the neighbor updates. The kernel does not timestamp these updates, so they are
 * read regularly, whenever a report from the link namespace arrives.
 */
const READ_INTERVAL_NS = 50e6;

/**
 * Tracks the ARP and neighbor caches of hosts and the MAC tables of switches, to detect whether they accept spoofed
 * frames.
 */
export class NeighborTracker implements ReactionListener {
  readonly #listeners = new Map<string, NeighborListener>();
  readonly #changes: NeighborChange[] = [];
  /** The current entries, by node and address. */
  readonly #currentEntries = new Map<string, NodeNeighborEntry>();
  /** The current lab time. Report timestamps cannot be used, because reports arrive late. */
  #now = (): number => 0;
  #hasAllUpdates = true;
  #lastReadNs = 0;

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
    const isDue = this.#listeners.size > 0 && this.#now() >= this.#lastReadNs + READ_INTERVAL_NS;
    if (isDue || type === 'boundary') this.#read();
  }

  /**
   * Returns whether any node accepted the spoofed frames, or null if that is unknown.
   * @param hasReacted receives the changes since `fromNs` and the current entries, and returns whether they show a
   * reaction
   */
  measureReaction(
    fromNs: number,
    hasReacted: (changes: readonly NeighborChange[], present: readonly NodeNeighborEntry[]) => boolean,
  ): ReactionCounts | null {
    if (this.#listeners.size === 0) return null;
    this.#read();
    const changes = this.#changes.filter(({ readAtNs }) => readAtNs >= fromNs);
    const hasAccepted = hasReacted(changes, [...this.#currentEntries.values()]);
    // If updates were lost, the reaction may have been among them.
    return hasAccepted || this.#hasAllUpdates ? { seen: 1, hit: hasAccepted ? 1 : 0 } : null;
  }

  #read(): void {
    this.#lastReadNs = this.#now();
    for (const [node, listener] of this.#listeners) {
      const { updates, isComplete } = listener.read();
      this.#hasAllUpdates &&= isComplete;
      for (const each of updates) {
        const { address, mac, vlan, index } = each;
        const key = `${node} ${vlan} ${address === null ? mac : `${index} ${address}`}`;
        const before = this.#currentEntries.get(key);
        if (each.present) this.#currentEntries.set(key, { ...each, node });
        else this.#currentEntries.delete(key);
        // A refreshed entry is not a change.
        if (before?.index === index && before.mac === mac && each.present) continue;
        this.#changes.push({ ...each, node, previousEntry: before, readAtNs: this.#lastReadNs });
      }
    }
  }
}

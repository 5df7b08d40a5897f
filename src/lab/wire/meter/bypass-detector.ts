import { catchError } from '../../../base/errors/catch-error.ts';
import { sumBy } from '../../../base/collections/lists.ts';
import { directionKey, faultDirectionKey } from '../../../model/desired-state/direction-state.ts';
import { DIRECTIONS, type WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { getIngressEnd, isDirectWire, type Wire } from '../links/wire.ts';
import type { DirectionQueue } from '../queue/direction-queue.ts';
import { EgressCounters, type EgressBaseline } from './egress-counters.ts';

/**
 * Finds frames that a node of an existing lab has sent around the faults. XDP and tc redirects skip the nftables rules,
 * and a packet socket with PACKET_QDISC_BYPASS skips the qdiscs. The interface then counts more frames than they do.
 */
export class BypassDetector {
  readonly #countersByDirection = new Map<string, EgressCounters>();
  /** By direction, from the start of the run, and by fault and direction. */
  readonly #baselines = new Map<string, EgressBaseline>();
  /** By direction: the counters when the current qdisc tree was installed. */
  readonly #trees = new Map<string, { readonly number: number; readonly baseline: EgressBaseline }>();
  /** The number of frames found so far. Those that skipped a qdisc are keyed by direction. */
  readonly #found = new Map<string, number>();

  onWireBuilt(wire: Wire): void {
    for (const direction of isDirectWire(wire) ? DIRECTIONS : []) {
      const key = directionKey({ link: wire.link, direction });
      const end = getIngressEnd(wire, direction);
      const old = this.#countersByDirection.get(key);
      if (!end.isBuilt || old?.buildCount === end.buildCount) continue;
      old?.close();
      this.#countersByDirection.set(key, new EgressCounters(end));
      this.#trees.delete(key);
      this.#withCounters(key, (counters) => {
        const baseline = counters.readBaseline();
        const faultKeys = [...this.#baselines.keys()].filter((each) => each.startsWith(`${key} `));
        for (const each of [key, ...faultKeys]) this.#baselines.set(each, baseline);
      });
    }
  }

  /** Call this after a direction has changed state. */
  onStateChange(queue: DirectionQueue, startedFaults: readonly string[]): void {
    const key = directionKey(queue);
    this.#withCounters(key, (counters) => {
      for (const fault of startedFaults) this.#baselines.set(faultDirectionKey(queue, fault), counters.readBaseline());
      if (queue.treeNumber === undefined) return;
      const tree = this.#trees.get(key);
      if (tree?.number === queue.treeNumber) this.#record(key, counters.countDirect(tree.baseline));
      else this.#trees.set(key, { number: queue.treeNumber, baseline: counters.readBaseline() });
    });
  }

  /** Returns the number of frames that may have bypassed a fault. */
  countBypassed(wireDirection: WireDirection, fault: string): number {
    const key = directionKey(wireDirection);
    return Math.max(this.#checkRules(key, faultDirectionKey(wireDirection, fault)), this.#found.get(key) ?? 0);
  }

  /** Returns the number of frames that may have skipped the rules since the start. No observer has seen them being sent. */
  countUncaptured(): number {
    return sumBy([...this.#countersByDirection.keys()], (key) => this.#countUnfiltered(key, key));
  }

  close(): void {
    for (const counters of this.#countersByDirection.values()) counters.close();
  }

  #checkRules(direction: string, key: string): number {
    this.#record(key, this.#countUnfiltered(direction, key));
    return this.#found.get(key) ?? 0;
  }

  #countUnfiltered(direction: string, baselineKey: string): number {
    const baseline = this.#baselines.get(baselineKey);
    return this.#withCounters(direction, (counters) => baseline && counters.countUnfiltered(baseline)) ?? 0;
  }

  #record(key: string, frames: number): void {
    this.#found.set(key, Math.max(frames, this.#found.get(key) ?? 0));
  }

  #withCounters<T>(direction: string, body: (counters: EgressCounters) => T): T | undefined {
    const counters = this.#countersByDirection.get(direction);
    // The interface of a stopped container is gone, and sends nothing.
    return counters && catchError('ENODEV', () => body(counters));
  }
}

import { sumBy } from '../../../base/collections/lists.ts';
import { getEndpointMac, type Topology } from '../../../model/topology/topology.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { collectReachable } from '../../../base/collections/reachable.ts';

/** A blocked link direction. With `sources`, only frames from these MAC addresses are blocked. */
export type BlockedDirection = WireDirection & { readonly sources?: readonly string[] };

/** The nodes in `from` have no path left to the nodes in `to`. */
export interface DisconnectedGroup {
  readonly from: readonly string[];
  readonly to: readonly string[];
  /** True if the nodes in `to` cannot reach the nodes in `from` either. */
  readonly isMutual: boolean;
}

/** A link to a neighbor, with the keys of its two directions. */
interface GraphEdge {
  readonly to: number;
  readonly forward: string;
  readonly reverse: string;
}

/** The nodes in `from` no longer reach the nodes in `to`, both given as indexes. */
interface LostReachability {
  readonly from: readonly number[];
  readonly to: readonly number[];
}

/**
 * Computes which nodes can reach each other over links, assuming that every node forwards. A pair without a path is
 * therefore certainly disconnected. Other pairs may still be disconnected by routing or a spanning tree.
 */
export class Reachability {
  readonly #names: readonly string[];
  readonly #edges: readonly (readonly GraphEdge[])[];
  readonly #macs: readonly ReadonlySet<string>[];
  /** For each node, the sorted nodes that it reaches without faults, including itself. */
  readonly #initiallyConnected: readonly (readonly number[])[];

  constructor(topology: Topology) {
    const { nodes, links } = topology;
    this.#names = nodes.map(({ name }) => name);
    const indexByName = new Map(this.#names.map((name, index) => [name, index]));
    const edges: GraphEdge[][] = this.#names.map(() => []);
    const macs = this.#names.map(() => new Set<string>());
    for (const { id, a, b } of links) {
      const [from, to] = [indexByName.get(a.node) ?? -1, indexByName.get(b.node) ?? -1];
      const [forward, reverse] = [`${id} a>b`, `${id} b>a`];
      edges[from]?.push({ to, forward, reverse });
      edges[to]?.push({ to: from, forward: reverse, reverse: forward });
      macs[from]?.add(getEndpointMac(topology, a));
      macs[to]?.add(getEndpointMac(topology, b));
    }
    this.#edges = edges;
    this.#macs = macs;
    const connectedByNode: (readonly number[])[] = [];
    for (const from of this.#names.keys()) {
      if (connectedByNode[from] !== undefined) continue;
      const connected = [...this.#findReachable(from, () => false)].sort((one, other) => one - other);
      for (const node of connected) connectedByNode[node] = connected;
    }
    this.#initiallyConnected = connectedByNode;
  }

  /**
   * Returns the number of ordered node pairs that are disconnected if these directions are blocked, and the
   * disconnected groups.
   */
  without(blocked: readonly BlockedDirection[]): {
    readonly pairs: number;
    readonly severed: readonly DisconnectedGroup[];
  } {
    const fullyBlocked = new Set<string>();
    const bySource = new Map<string, Set<string>>();
    for (const { link, direction, sources } of blocked) {
      const key = `${link} ${direction}`;
      if (sources === undefined) fullyBlocked.add(key);
      else bySource.set(key, new Set([...(bySource.get(key) ?? []), ...sources]));
    }
    if (fullyBlocked.size === 0 && bySource.size === 0) return { pairs: 0, severed: [] };
    const lost = this.#findLost(fullyBlocked, bySource);
    const pairs = sumBy(lost, ({ from, to }) => from.length * to.length);
    return { pairs, severed: this.#toGroups(lost) };
  }

  /**
   * Nodes that reach each other also reach the same other nodes, so one search covers them all. The exception is a node
   * whose frames are blocked by source address.
   */
  #findLost(
    fullyBlocked: ReadonlySet<string>,
    bySource: ReadonlyMap<string, ReadonlySet<string>>,
  ): readonly LostReachability[] {
    const blockedMacs = new Set([...bySource.values()].flatMap((macs) => [...macs]));
    const hasBlockedMac = (node: number): boolean =>
      blockedMacs.size > 0 && [...(this.#macs[node] ?? [])].some((mac) => blockedMacs.has(mac));
    const visited = new Set<number>();
    const lost: LostReachability[] = [];
    for (const node of this.#names.keys()) {
      if (visited.has(node)) continue;
      const blockedNodeMacs = hasBlockedMac(node) ? [...(this.#macs[node] ?? [])] : [];
      const isBlocked = (key: string): boolean =>
        fullyBlocked.has(key) || blockedNodeMacs.some((mac) => bySource.get(key)?.has(mac) === true);
      const reachable = this.#findReachable(node, isBlocked);
      const component =
        blockedNodeMacs.length > 0
          ? [node]
          : [...this.#findReachable(node, isBlocked, 'reverse')].filter(
              (other) => reachable.has(other) && !hasBlockedMac(other),
            );
      for (const other of component) visited.add(other);
      const to = (this.#initiallyConnected[node] ?? []).filter((other) => !reachable.has(other));
      if (to.length > 0) lost.push({ from: component, to });
    }
    return lost;
  }

  /** With 'reverse', returns the nodes that reach `from` instead. */
  #findReachable(
    from: number,
    isBlocked: (key: string) => boolean,
    direction: 'forward' | 'reverse' = 'forward',
  ): ReadonlySet<number> {
    const isOpen = (edge: GraphEdge): boolean => !isBlocked(edge[direction]);
    return collectReachable([from], (node) => (this.#edges[node] ?? []).filter(isOpen).map(({ to }) => to));
  }

  /**
   * Groups the nodes that can no longer reach the same destinations. Two groups that cannot reach each other are
   * reported once.
   */
  #toGroups(lost: readonly LostReachability[]): readonly DisconnectedGroup[] {
    const groups = new Map<string, LostReachability>();
    for (const { from, to } of lost) {
      const key = to.join(' ');
      const all = [...(groups.get(key)?.from ?? []), ...from].sort((one, other) => one - other);
      groups.set(key, { from: all, to });
    }
    const names = (numbers: readonly number[]): readonly string[] => numbers.map((number) => this.#names[number] ?? '');
    const reported = new Set<string>();
    return [...groups.values()].flatMap(({ from, to }): readonly DisconnectedGroup[] => {
      const [fromKey, toKey] = [from.join(' '), to.join(' ')];
      if (reported.has(fromKey)) return [];
      // Check whether the unreachable group is cut off from exactly this group.
      const isMutual = groups.get(fromKey)?.from.join(' ') === toKey;
      if (isMutual) reported.add(toKey);
      return [{ from: names(from), to: names(to), isMutual }];
    });
  }
}

import { increment, getOrCreate } from '../../../base/collections/maps.ts';
import { ROUTE_TABLE } from '../../../base/net/route.ts';
import type { RoutingOutcome } from './routes.ts';

/** Bit flags for the problems that some of a node's packets encounter. 0 means that all are delivered. */
export const PATH_PROBLEM = { DROP: 1, LOOP: 2, UNKNOWN: 4 } as const;

/** How one node forwards the packets for a prefix. */
export interface Forwarding {
  /** The vertices that receive the packets. A vertex is a node, or one VRF of a node. */
  readonly next: readonly string[];
  /** The `PATH_PROBLEM` flags that apply at the node itself. */
  readonly problems: number;
  /** The value of the `via` signal: the next node, 'local', 'several' or 'none'. Null if it is unknown. */
  readonly via: string | null;
  /** Names the network feature that chaos cannot trace, if `PATH_PROBLEM.UNKNOWN` is set. */
  readonly unsupported?: string;
  /** Set if the packets or their address resolution may enter a VXLAN tunnel. */
  readonly isTunneled?: true;
}

export const NO_ROUTE_FORWARDING: Forwarding = { next: [], problems: PATH_PROBLEM.DROP, via: 'none' };

/** How a packet entered a node. Each ingress is a vertex of the forwarding graph. */
export interface PacketIngress {
  /** The table of the VRF, or the main table. */
  readonly table: number;
  /** False if the packet arrived on an interface that has IP forwarding turned off. */
  readonly mayForward: boolean;
}

export function toVertexKey(node: string, { table, mayForward }: PacketIngress): string {
  return table === ROUTE_TABLE.MAIN && mayForward ? node : `${node} ${table} ${mayForward}`;
}

export function parseVertexKey(vertex: string): PacketIngress & { readonly node: string } {
  const [node = '', table = ROUTE_TABLE.MAIN, mayForward = 'true'] = vertex.split(' ');
  return { node, table: Number(table), mayForward: mayForward === 'true' };
}

export function getVertexNode(vertex: string): string {
  const end = vertex.indexOf(' ');
  return end < 0 ? vertex : vertex.slice(0, end);
}

interface ForwardingVertex {
  readonly node: string;
  forwarding: Forwarding;
  predecessors: readonly ForwardingVertex[];
  problems: number;
}

/** The forwarding graph of all nodes for one prefix. A change recomputes only the vertices upstream of it. */
export class ForwardingGraph {
  readonly #vertices = new Map<string, ForwardingVertex>();

  /**
   * Updates how these vertices forward packets.
   * @returns the vertices whose outcome may have changed
   */
  set(forwardings: readonly (readonly [node: string, Forwarding])[]): readonly string[] {
    const upstream = new Set<ForwardingVertex>();
    for (const [node, forwarding] of forwardings) {
      const changed = this.#getOrCreateVertex(node);
      for (const next of this.#getSuccessors(changed)) {
        next.predecessors = next.predecessors.filter((vertex) => vertex !== changed);
      }
      changed.forwarding = forwarding;
      for (const next of this.#getSuccessors(changed)) next.predecessors = [...next.predecessors, changed];
      upstream.add(changed);
    }
    for (const { predecessors } of upstream) for (const vertex of predecessors) upstream.add(vertex);
    this.#propagate(upstream);
    return [...upstream].map((vertex) => vertex.node);
  }

  getVia(node: string): string | null {
    return this.#getOrCreateVertex(node).forwarding.via;
  }

  getOutcome(node: string): RoutingOutcome | null {
    const { forwarding, problems } = this.#getOrCreateVertex(node);
    if (forwarding === NO_ROUTE_FORWARDING) return 'no-route';
    if (problems & PATH_PROBLEM.UNKNOWN) return null;
    if (problems & PATH_PROBLEM.LOOP) return 'loop';
    return problems & PATH_PROBLEM.DROP ? 'black-hole' : 'delivered';
  }

  /** Returns the untraceable network features that make the outcome for these nodes unknown. */
  listUnsupportedFeatures(nodes: readonly string[]): readonly string[] {
    const downstream = new Set(nodes.map((node) => this.#getOrCreateVertex(node)));
    for (const vertex of downstream) {
      for (const next of this.#getSuccessors(vertex)) if (next.problems & PATH_PROBLEM.UNKNOWN) downstream.add(next);
    }
    return [...downstream].flatMap(({ forwarding }) => forwarding.unsupported ?? []);
  }

  #propagate(upstream: ReadonlySet<ForwardingVertex>): void {
    // A vertex that cannot be sorted topologically leads into a cycle.
    const pendingSuccessors = new Map<ForwardingVertex, number>();
    for (const vertex of upstream) {
      pendingSuccessors.set(vertex, this.#getSuccessors(vertex).filter((next) => upstream.has(next)).length);
    }
    const sorted = new Set([...upstream].filter((vertex) => pendingSuccessors.get(vertex) === 0));
    for (const { predecessors } of sorted) {
      for (const vertex of predecessors) {
        increment(pendingSuccessors, vertex, -1);
        if (pendingSuccessors.get(vertex) === 0) sorted.add(vertex);
      }
    }
    for (const vertex of upstream) {
      vertex.problems = vertex.forwarding.problems | (sorted.has(vertex) ? 0 : PATH_PROBLEM.LOOP);
    }
    const waiting = new Set([...sorted, ...upstream]);
    for (const vertex of waiting) {
      waiting.delete(vertex);
      const before = vertex.problems;
      for (const next of this.#getSuccessors(vertex)) vertex.problems |= next.problems;
      if (vertex.problems !== before) for (const each of vertex.predecessors) waiting.add(each);
    }
  }

  #getSuccessors({ forwarding }: ForwardingVertex): readonly ForwardingVertex[] {
    return forwarding.next.map((node) => this.#getOrCreateVertex(node));
  }

  #getOrCreateVertex(node: string): ForwardingVertex {
    return getOrCreate(this.#vertices, node, () => ({
      node,
      forwarding: NO_ROUTE_FORWARDING,
      predecessors: [],
      problems: NO_ROUTE_FORWARDING.problems,
    }));
  }
}

import type { Route, RoutesSeen } from '../../route.ts';
import { MEETS, NO_ROUTE, type Forwarding } from './forwarding-graph.ts';
import type { NextNode, NextNodes } from './next-nodes.ts';

/** What packets are followed to. */
export interface Destination {
  readonly prefix: string;
  /** where it is one address */
  readonly host: string | undefined;
  /** the prefixes whose routes can match it, the longest first */
  readonly covering: readonly string[];
}

const LOCAL: Forwarding = { next: [], meets: 0, via: 'local' };
const DISCARDED: Forwarding = { next: [], meets: MEETS.DROP, via: 'none' };
const UNKNOWN: Forwarding = { next: [], meets: MEETS.UNKNOWN, via: null };

/** The routes of one node, and what it does by them. */
export class ForwardingTable {
  state: RoutesSeen['state'] = 'unreadable';
  readonly #routes = new Map<string, Route>();
  readonly #denied = new Set<string>();
  readonly #node: string;
  readonly #lab: NextNodes;
  /** thousands of routes have the same few next hops */
  readonly #resolved = new Map<string, { ifindex: number; gateway: string; to: NextNode }>();

  constructor(node: string, lab: NextNodes) {
    this.#node = node;
    this.#lab = lab;
  }

  get size(): number {
    return this.#routes.size;
  }

  set(prefix: string, route: Route | null): void {
    if (route === null) this.#routes.delete(prefix);
    else this.#routes.set(prefix, route);
    if (route?.action === 'deny') this.#denied.add(prefix);
    else this.#denied.delete(prefix);
  }

  /** After a change of the lab. @returns whether any of its next hops leads elsewhere */
  resolveAgain(): boolean {
    let hasChanged = false;
    for (const hop of this.#resolved.values()) {
      const to = this.#lab.of(this.#node, hop.ifindex, hop.gateway);
      hasChanged ||= JSON.stringify(to) !== JSON.stringify(hop.to);
      hop.to = to;
    }
    return hasChanged;
  }

  forwarding({ prefix, host, covering }: Destination): Forwarding {
    const [lab, node] = [this.#lab, this.#node];
    if (host !== undefined && lab.holds(node, host)) return LOCAL;
    if (lab.interfacesIn(node, prefix).includes('lo')) return LOCAL;
    if (this.state !== 'read') return UNKNOWN;
    if (this.#denied.size > 0 && covering.some((each) => this.#denied.has(each))) return DISCARDED;
    const match = covering.find((each) => this.#routes.has(each)) ?? '';
    const route = this.#routes.get(match);
    if (route === undefined || route.action === 'throw') return NO_ROUTE;
    if (route.action !== 'forward') return route.action === 'discard' ? DISCARDED : UNKNOWN;
    return together(
      route.hops.map(({ ifindex, gateway }) => {
        const address = gateway ?? host;
        if (address !== undefined) return this.#toNeighbor(ifindex, address);
        if (!lab.isUp(node, ifindex)) return DISCARDED;
        return lab.interfacesIn(node, match).length > 0 ? LOCAL : UNKNOWN;
      }),
    );
  }

  #toNeighbor(ifindex: number, gateway: string): Forwarding {
    const key = `${ifindex} ${gateway}`;
    const hop = this.#resolved.get(key) ?? {
      ...{ ifindex, gateway },
      to: this.#lab.of(this.#node, ifindex, gateway),
    };
    this.#resolved.set(key, hop);
    if (hop.to === null) return UNKNOWN;
    const { holders, reached } = hop.to;
    if (reached.length === 0) return { ...DISCARDED, via: viaOf(holders) };
    return { next: reached, meets: 0, via: viaOf(reached) };
  }
}

/** Of equal-cost ways each gets some of the packets. */
function together(ways: readonly Forwarding[]): Forwarding {
  if (ways.length === 1 && ways[0] !== undefined) return ways[0];
  return {
    next: [...new Set(ways.flatMap(({ next }) => next))],
    meets: ways.reduce((all, { meets }) => all | meets, 0),
    via: viaOf([...new Set(ways.map(({ via }) => via))]),
  };
}

function viaOf(nodes: readonly (string | null)[]): string | null {
  const [first = 'none'] = nodes;
  return nodes.length > 1 ? 'several' : first;
}

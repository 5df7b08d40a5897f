import { hostOf } from '../ip-prefix.ts';
import { endpointName, type Topology, type TopologyEndpoint } from '../lab/topology.ts';
import { joinedPairs, segments } from './lab-view.ts';
import type { AddressSeen } from './seen.ts';

/** Sessions may cross other routers, so any two routers that a scenario names are a pair. Otherwise those that a network joins. */
export function sessionPairs(
  nodes: readonly string[],
  areNamed: boolean,
  topology: Topology,
): readonly (readonly [string, string])[] {
  if (!areNamed) return joinedPairs(nodes, topology);
  return nodes.flatMap((from) =>
    nodes.filter((to) => to !== from).map((to) => [from, to] as const),
  );
}

/** Finds the node that a daemon means by an address or an interface. */
export class Peers {
  readonly #segmentOf = new Map<string, readonly TopologyEndpoint[]>();
  /** the nodes that share a segment with each node */
  readonly #near = new Map<string, Set<string>>();
  /** Who has or had an address: a session is still with a router that has lost it. */
  readonly #owners = new Map<string, Set<string>>();

  constructor(topology: Topology) {
    for (const ends of segments(topology)) {
      for (const end of ends) {
        this.#segmentOf.set(endpointName(end), ends);
        const near = this.#near.get(end.node) ?? new Set();
        for (const { node } of ends) near.add(node);
        this.#near.set(end.node, near);
      }
    }
  }

  /** An IP address, with or without its prefix length, or a MAC address. */
  onAddress({ node, address, present }: Pick<AddressSeen, 'node' | 'address' | 'present'>): void {
    if (!present) return;
    const host = hostOf(address);
    this.#owners.set(host, (this.#owners.get(host) ?? new Set()).add(node));
  }

  /** The other nodes on the segment of an interface of the lab file. */
  beyond(from: string, name: string): readonly string[] {
    const ends = this.#segmentOf.get(endpointName({ node: from, interface: name })) ?? [];
    return ends.map(({ node }) => node).filter((node) => node !== from);
  }

  /** Networks of a lab may be numbered alike: of several owners it is the one beyond the interface `via`, or else a near one. */
  ownerOf(from: string, address: string, via = ''): string | undefined {
    const owners = [...(this.#owners.get(address) ?? [])].filter((node) => node !== from);
    if (owners.length < 2) return owners[0];
    return (
      this.beyond(from, via).find((node) => owners.includes(node)) ??
      owners.find((node) => this.#near.get(from)?.has(node)) ??
      owners[0]
    );
  }
}

import { groupBy } from '../../group-by.ts';
import { hostOf, networkOf } from '../../ip-prefix.ts';
import { endpointName, type Topology, type TopologyEndpoint } from '../../lab/topology.ts';
import { directionKey } from '../../want/direction-state.ts';
import type { WireDirection } from '../../want/want.ts';
import { bridgeNames, lansOfLinks } from '../lab-view.ts';
import { Places } from '../places.ts';
import { isUp, type AddressSeen, type LinkSeen } from '../seen.ts';

/** Who has the address of a next hop, and which of them a frame gets to. null: nobody can say. */
export type NextNode = {
  readonly holders: readonly string[];
  readonly reached: readonly string[];
} | null;

interface Wire extends WireDirection {
  readonly from: TopologyEndpoint;
  readonly to: TopologyEndpoint;
  readonly lan: number | undefined;
}

/** From next hops to nodes: by the addresses, interfaces and wires of the lab as they are now. */
export class NextNodes {
  readonly #places: Places;
  readonly #bridges: ReadonlySet<string>;
  readonly #wiresFrom: ReadonlyMap<string, readonly Wire[]>;
  /** by 'node:name', and by 'node ifindex' */
  readonly #links = new Map<string, LinkSeen>();
  readonly #byHost = new Map<string, readonly AddressSeen[]>();
  readonly #byNetwork = new Map<string, readonly AddressSeen[]>();
  #cut: ReadonlySet<string> = new Set();

  constructor(topology: Topology) {
    this.#places = new Places(topology);
    this.#bridges = new Set(bridgeNames(topology));
    const lans = lansOfLinks(topology);
    const wires = topology.links.flatMap(({ id, a, b }): Wire[] => [
      { link: id, direction: 'a>b', from: a, to: b, lan: lans.get(id) },
      { link: id, direction: 'b>a', from: b, to: a, lan: lans.get(id) },
    ]);
    this.#wiresFrom = groupBy(wires, ({ from }) => from.node);
  }

  onLink(seen: LinkSeen): void {
    this.#places.onLink(seen);
    this.#links.set(`${seen.node}:${seen.interface}`, seen);
    this.#links.set(`${seen.node} ${seen.ifindex ?? 0}`, seen);
  }

  onAddress(seen: AddressSeen): void {
    keep(this.#byHost, hostOf(seen.address), seen);
    keep(this.#byNetwork, networkOf(seen.address), seen);
  }

  /** @returns whether they are others than before */
  onCut(directions: readonly WireDirection[]): boolean {
    const before = [...this.#cut].join();
    this.#cut = new Set(directions.map(directionKey));
    return [...this.#cut].join() !== before;
  }

  interfaceName(node: string, ifindex: number): string {
    return this.#links.get(`${node} ${ifindex}`)?.interface ?? `if${ifindex}`;
  }

  isUp(node: string, ifindex: number): boolean {
    return isUp(this.#links.get(`${node} ${ifindex}`));
  }

  /** None of its wires has a carrier: it is off, or unplugged. */
  isIsolated(node: string): boolean {
    return !this.#wiresFrom
      .get(node)
      ?.some(({ from }) => isUp(this.#links.get(endpointName(from))));
  }

  holds(node: string, address: string): boolean {
    return this.#byHost.get(address)?.some((held) => held.node === node) ?? false;
  }

  /** Its interfaces with an address of that very network. */
  interfacesIn(node: string, network: string): readonly string[] {
    const held = this.#byNetwork.get(network) ?? [];
    return held.filter((each) => each.node === node).map((each) => each.interface);
  }

  of(node: string, ifindex: number, gateway: string): NextNode {
    const places = this.#places.ofInterface(node, this.interfaceName(node, ifindex));
    const lans = new Set<number | undefined>(places.map((place) => Number.parseInt(place)));
    const wiresOf = (name: string): readonly Wire[] =>
      (this.#wiresFrom.get(name) ?? []).filter(({ lan }) => lans.has(lan));
    const all = (this.#byHost.get(gateway) ?? []).filter((held) => held.node !== node);
    const here = all.filter((held) =>
      this.#places.ofInterface(held.node, held.interface).some((place) => places.includes(place)),
    );
    // an unnumbered neighbour has it on another interface
    const near = here.length > 0 ? here : all.filter((held) => wiresOf(held.node).length > 0);
    const holders = [...new Set(near.map((held) => held.node))];
    if (!this.isUp(node, ifindex)) return { holders, reached: [] };
    const isInVrf = near.some((held) => this.#links.get(`${held.node}:${held.interface}`)?.bridge);
    // whoever has it elsewhere may be behind a tunnel or the bridge of a node
    if (isInVrf || (near.length === 0 && all.length > 0)) return null;
    const reached = this.#flood(wiresOf(node));
    return { holders, reached: holders.filter((holder) => reached.has(holder)) };
  }

  /** The nodes that a frame on these wires can come to, through bridges. */
  #flood(first: readonly Wire[]): ReadonlySet<string> {
    const reached = new Set<string>();
    const wires = [...first];
    for (const wire of wires) {
      const { from, to } = wire;
      if (reached.has(to.node) || this.#cut.has(directionKey(wire))) continue;
      if (![from, to].every((end) => isUp(this.#links.get(endpointName(end))))) continue;
      reached.add(to.node);
      if (this.#bridges.has(to.node)) wires.push(...(this.#wiresFrom.get(to.node) ?? []));
    }
    return reached;
  }
}

function keep(held: Map<string, readonly AddressSeen[]>, key: string, seen: AddressSeen): void {
  const others = (held.get(key) ?? []).filter(
    ({ node, interface: name, address }) =>
      node !== seen.node || name !== seen.interface || address !== seen.address,
  );
  held.set(key, seen.present ? [...others, seen] : others);
}

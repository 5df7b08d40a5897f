import type { Topology } from '../../lab/topology.ts';
import { getAddressNodes, type AddressParams } from './address.ts';
import { BroadcastDomains, type LanIndex } from './broadcast-domains.ts';
import { canonicalAddress } from '../../net/ip-address.ts';
import { groupBySharedKeys } from '../union-find.ts';
import {
  withMonotonicTime,
  type AddressObservation,
  type LinkObservation,
  type SetSignal,
} from '../observations.ts';
import { instancePath } from '../signal-path.ts';

interface NodeAddressState {
  /** on which the address is */
  readonly withAddress: Set<string>;
  /** that are down or have no carrier: nobody gets an answer there */
  readonly down: Set<string>;
  /** the node has been heard of */
  hasReported: boolean;
}

interface AddressLocation {
  readonly node: string;
  readonly lans: readonly LanIndex[];
}

interface HolderSummary {
  readonly count: number | null;
  readonly holder: string | null;
}

/** Link and address reports in, the signals of address.ts out. */
export class AddressReducer {
  readonly #id: string;
  readonly #address: string;
  readonly #set: SetSignal;
  readonly #nodes: ReadonlyMap<string, NodeAddressState>;
  /** null: the scenario names the nodes that count, wherever they are */
  readonly #domains: BroadcastDomains | null;
  /** every interface that the address was on, with the LANs that it leads to */
  readonly #locations = new Map<string, AddressLocation>();
  /** several had it at once that cannot meet: it is an address of each of their networks from then on */
  #isInSeveralNetworks = false;
  readonly #notices = new Map<'together' | 'apart', string>();

  constructor(id: string, params: AddressParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#address = canonicalAddress(params.address);
    this.#set = withMonotonicTime(set);
    this.#domains = params.nodes === undefined ? new BroadcastDomains(topology) : null;
    this.#nodes = new Map(
      getAddressNodes(params, topology).map((node) => [
        node,
        { withAddress: new Set(), down: new Set(), hasReported: false },
      ]),
    );
  }

  /**
   * How holders are counted where the scenario does not name them. 'together': as rivals; 'apart': the address is one of several
   * networks, of which the signals of the whole may know nothing.
   */
  get notices(): ReadonlyMap<'together' | 'apart', string> {
    return this.#notices;
  }

  onAddress({ node, interface: name, address, present, tNs }: AddressObservation): void {
    const interfaces = this.#nodes.get(node);
    if (interfaces === undefined) return;
    if (address.replace(/\/.*/, '') === this.#address) {
      if (present) interfaces.withAddress.add(name);
      else interfaces.withAddress.delete(name);
    }
    this.#publish(interfaces, tNs);
  }

  onLink(link: LinkObservation): void {
    this.#domains?.onLink(link);
    const { node, interface: name, gone, adminUp, carrier, tNs } = link;
    const interfaces = this.#nodes.get(node);
    if (interfaces === undefined) return;
    if (gone) interfaces.withAddress.delete(name);
    if (gone || (adminUp && carrier)) interfaces.down.delete(name);
    else interfaces.down.add(name);
    this.#publish(interfaces, tNs);
  }

  #publish(changed: NodeAddressState, tNs: number): void {
    changed.hasReported = true;
    const holders = new Set<string>();
    for (const [node, { withAddress: having, down, hasReported: isSeen }] of this.#nodes) {
      const names = [...having].filter((name) => !down.has(name));
      if (names.length > 0) holders.add(node);
      for (const name of names) this.#recordLocation(node, name);
      if (isSeen) this.#set(instancePath(`${this.#id}.holds`, node), names.length > 0, tNs);
    }
    if (![...this.#nodes.values()].every(({ hasReported: isSeen }) => isSeen)) return;
    const { count, holder } = this.#summarizeHolders([...holders]);
    this.#set(`${this.#id}.holders`, count, tNs);
    this.#set(`${this.#id}.holder`, holder, tNs);
  }

  #recordLocation(node: string, name: string): void {
    if (this.#domains === null) return;
    this.#locations.set(`${node}:${name}`, { node, lans: this.#domains.getLans(node, name) });
  }

  #summarizeHolders(holders: readonly string[]): HolderSummary {
    const [first = 'none', ...others] = holders;
    const combined = { count: holders.length, holder: others.length > 0 ? 'several' : first };
    if (this.#domains === null || (others.length === 0 && !this.#isInSeveralNetworks))
      return combined;
    const networks = this.#networks(this.#domains);
    const holdersByNetwork = networks.map((nodes) => holders.filter((node) => nodes.has(node)));
    const counts = holdersByNetwork.map(({ length }) => length);
    this.#isInSeveralNetworks ||= counts.filter((count) => count > 0).length > 1;
    const [min, max] = [Math.min(...counts), Math.max(...counts)];
    if (max > 1) {
      const conflicting = holdersByNetwork.find(({ length }) => length === max) ?? [];
      this.#addNotice('together', `${this.#formatHolders(conflicting)} and appear to be in the same network, so they are counted together. If VLANs or tunnels separate them, list the nodes to observe: nodes: [${conflicting[0] ?? ''}]`); // prettier-ignore
    }
    if (networks.length === 1) this.#notices.delete('apart');
    if (!this.#isInSeveralNetworks || networks.length === 1) return combined;
    this.#addNotice('apart', `${this.#formatHolders(holders)} in separate networks, so each network is counted separately. To observe only one network, list its nodes: nodes: [${first}]`); // prettier-ignore
    if (max === 0) return combined;
    // of one network nobody has it, and of another one somebody: there is no word for both
    if (min === 0) return { count: null, holder: null };
    return { count: max, holder: max > 1 ? 'several' : null };
  }

  #formatHolders(nodes: readonly string[]): string {
    return `${nodes.join(', ')} have ${this.#address}`;
  }

  /** The nodes that ever had the address, by network. Where one of them is, is not known: then all are in one. */
  #networks(domains: BroadcastDomains): readonly ReadonlySet<string>[] {
    const locations = [...this.#locations.values()];
    if (locations.some(({ lans }) => lans.length === 0)) return [new Set(this.#nodes.keys())];
    const networks = groupBySharedKeys(locations, ({ lans }) =>
      lans.map((lan) => domains.getDomain(lan)),
    );
    return networks.map((network) => new Set(network.map(({ node }) => node)));
  }

  #addNotice(kind: 'together' | 'apart', text: string): void {
    if (!this.#notices.has(kind)) this.#notices.set(kind, text);
  }
}

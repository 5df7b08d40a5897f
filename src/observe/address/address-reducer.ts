import type { Topology } from '../../lab/topology.ts';
import { watchedNodes, type AddressParams } from './address.ts';
import { BroadcastDomains, type Lan } from './broadcast-domains.ts';
import { canonicalAddress } from '../../ip-address.ts';
import { groupsOf } from '../joined.ts';
import { inOrder, type AddressSeen, type LinkSeen, type SetSignal } from '../seen.ts';
import { instance } from '../signal-path.ts';

interface Interfaces {
  /** on which the address is */
  readonly having: Set<string>;
  /** that are down or have no carrier: nobody gets an answer there */
  readonly down: Set<string>;
  /** the node has been heard of */
  isSeen: boolean;
}

interface Seat {
  readonly node: string;
  readonly lans: readonly Lan[];
}

interface Holders {
  readonly count: number | null;
  readonly holder: string | null;
}

/** Link and address reports in, the signals of address.ts out. */
export class AddressReducer {
  readonly #id: string;
  readonly #address: string;
  readonly #set: SetSignal;
  readonly #nodes: ReadonlyMap<string, Interfaces>;
  /** null: the scenario names the nodes that count, wherever they are */
  readonly #domains: BroadcastDomains | null;
  /** every interface that the address was on, with the LANs that it leads to */
  readonly #seats = new Map<string, Seat>();
  /** several had it at once that cannot meet: it is an address of each of their networks from then on */
  #areSeveral = false;
  readonly #notices = new Map<'together' | 'apart', string>();

  constructor(id: string, params: AddressParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#address = canonicalAddress(params.address);
    this.#set = inOrder(set);
    this.#domains = params.nodes === undefined ? new BroadcastDomains(topology) : null;
    this.#nodes = new Map(
      watchedNodes(params, topology).map((node) => [
        node,
        { having: new Set(), down: new Set(), isSeen: false },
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

  onAddress({ node, interface: name, address, present, tNs }: AddressSeen): void {
    const interfaces = this.#nodes.get(node);
    if (interfaces === undefined) return;
    if (address.replace(/\/.*/, '') === this.#address) {
      if (present) interfaces.having.add(name);
      else interfaces.having.delete(name);
    }
    this.#tell(interfaces, tNs);
  }

  onLink(seen: LinkSeen): void {
    this.#domains?.onLink(seen);
    const { node, interface: name, gone, adminUp, carrier, tNs } = seen;
    const interfaces = this.#nodes.get(node);
    if (interfaces === undefined) return;
    if (gone) interfaces.having.delete(name);
    if (gone || (adminUp && carrier)) interfaces.down.delete(name);
    else interfaces.down.add(name);
    this.#tell(interfaces, tNs);
  }

  #tell(changed: Interfaces, tNs: number): void {
    changed.isSeen = true;
    const holders = new Set<string>();
    for (const [node, { having, down, isSeen }] of this.#nodes) {
      const names = [...having].filter((name) => !down.has(name));
      if (names.length > 0) holders.add(node);
      for (const name of names) this.#takeSeat(node, name);
      if (isSeen) this.#set(instance(`${this.#id}.holds`, node), names.length > 0, tNs);
    }
    if (![...this.#nodes.values()].every(({ isSeen }) => isSeen)) return;
    const { count, holder } = this.#judge([...holders]);
    this.#set(`${this.#id}.holders`, count, tNs);
    this.#set(`${this.#id}.holder`, holder, tNs);
  }

  #takeSeat(node: string, name: string): void {
    if (this.#domains === null) return;
    this.#seats.set(`${node}:${name}`, { node, lans: this.#domains.lansOf(node, name) });
  }

  #judge(holders: readonly string[]): Holders {
    const [first = 'none', ...more] = holders;
    const together = { count: holders.length, holder: more.length > 0 ? 'several' : first };
    if (this.#domains === null || (more.length === 0 && !this.#areSeveral)) return together;
    const networks = this.#networks(this.#domains);
    const rivals = networks.map((nodes) => holders.filter((node) => nodes.has(node)));
    const counts = rivals.map(({ length }) => length);
    this.#areSeveral ||= counts.filter((count) => count > 0).length > 1;
    const [least, most] = [Math.min(...counts), Math.max(...counts)];
    if (most > 1) {
      const who = rivals.find(({ length }) => length === most) ?? [];
      this.#say('together', `${this.#have(who)} and appear to be in the same network, so they are counted together. If VLANs or tunnels separate them, list the nodes to observe: nodes: [${who[0] ?? ''}]`); // prettier-ignore
    }
    if (networks.length === 1) this.#notices.delete('apart');
    if (!this.#areSeveral || networks.length === 1) return together;
    this.#say('apart', `${this.#have(holders)} in separate networks, so each network is counted separately. To observe only one network, list its nodes: nodes: [${first}]`); // prettier-ignore
    if (most === 0) return together;
    // of one network nobody has it, and of another one somebody: there is no word for both
    if (least === 0) return { count: null, holder: null };
    return { count: most, holder: most > 1 ? 'several' : null };
  }

  #have(nodes: readonly string[]): string {
    return `${nodes.join(', ')} have ${this.#address}`;
  }

  /** The nodes that ever had the address, by network. Where one of them is, is not known: then all are in one. */
  #networks(domains: BroadcastDomains): readonly ReadonlySet<string>[] {
    const seats = [...this.#seats.values()];
    if (seats.some(({ lans }) => lans.length === 0)) return [new Set(this.#nodes.keys())];
    const networks = groupsOf(seats, ({ lans }) => lans.map((lan) => domains.ofLan(lan)));
    return networks.map((network) => new Set(network.map(({ node }) => node)));
  }

  #say(what: 'together' | 'apart', text: string): void {
    if (!this.#notices.has(what)) this.#notices.set(what, text);
  }
}

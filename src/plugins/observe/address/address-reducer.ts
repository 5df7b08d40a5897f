import { maxOf, minOf } from '../../../base/collections/lists.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { toHostAddress } from '../../../base/net/ip-prefix.ts';
import { summarizeNames } from '../aggregate-signal.ts';
import { setMembership } from '../set-membership.ts';
import { getAddressNodes, type AddressParams } from './address.ts';
import { BroadcastDomains, type LanIndex } from './broadcast-domains.ts';
import { canonicalAddress } from '../../../base/net/ip-address.ts';
import { groupBySharedKeys } from '../../../base/collections/union-find.ts';
import {
  withMonotonicTime,
  isLinkUp,
  type AddressObservation,
  type LinkObservation,
  type SetSignal,
} from '../observations.ts';
import { instancePath } from '../signal-path.ts';

interface NodeAddressState {
  /** The interfaces that have the address. */
  readonly interfacesWithAddress: Set<string>;
  /** The interfaces that are down or have no carrier, and therefore cannot answer. */
  readonly downInterfaces: Set<string>;
  hasReported: boolean;
}

interface AddressLocation {
  readonly node: string;
  readonly lans: readonly LanIndex[];
}

/** How the holders are counted: together as one conflict, or separately for each network. */
type NoticeKind = 'counted-together' | 'counted-separately';

interface HolderSummary {
  readonly count: number | null;
  readonly holder: string | null;
}

/**
 * Turns link and address reports into the signals of the `address` observer. A holder is a node that has the address on
 * an interface that is up.
 */
export class AddressReducer {
  readonly #id: string;
  readonly #address: string;
  readonly #setSignal: SetSignal;
  readonly #nodes: ReadonlyMap<string, NodeAddressState>;
  /** Null if the scenario lists the nodes. They are then counted together, regardless of their networks. */
  readonly #domains: BroadcastDomains | null;
  /** Every interface that has ever had the address, with the LANs that it connects to. */
  readonly #locations = new Map<string, AddressLocation>();
  /**
   * Set once nodes in separate networks have held the address at the same time. Each network is then counted
   * separately.
   */
  #isInSeveralNetworks = false;
  /** Whether any node has had the address, even one that is not observed. */
  #wasAssigned = false;
  readonly #notices = new Map<NoticeKind, string>();

  constructor(id: string, params: AddressParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#address = canonicalAddress(params.address);
    this.#setSignal = withMonotonicTime(set);
    this.#domains = params.nodes === undefined ? new BroadcastDomains(topology) : null;
    this.#nodes = new Map(
      getAddressNodes(params, topology).map((node) => [
        node,
        { interfacesWithAddress: new Set(), downInterfaces: new Set(), hasReported: false },
      ]),
    );
  }

  /** Notices that explain how holders are counted if the scenario does not list the nodes. */
  get notices(): ReadonlyMap<NoticeKind, string> {
    return this.#notices;
  }

  onAddress({ node, interface: name, address, present, tNs }: AddressObservation): void {
    this.#wasAssigned ||= toHostAddress(address) === this.#address;
    const state = this.#nodes.get(node);
    if (state === undefined) return;
    if (toHostAddress(address) === this.#address) setMembership(state.interfacesWithAddress, name, present);
    this.#publish(state, tNs);
  }

  onLink(link: LinkObservation): void {
    this.#domains?.onLink(link);
    const { node, interface: name, gone, tNs } = link;
    const state = this.#nodes.get(node);
    if (state === undefined) return;
    if (gone) state.interfacesWithAddress.delete(name);
    setMembership(state.downInterfaces, name, !gone && !isLinkUp(link));
    this.#publish(state, tNs);
  }

  explainAbsence(): string | undefined {
    return this.#wasAssigned ? undefined : `no node ever had the address ${this.#address}`;
  }

  #publish(changed: NodeAddressState, tNs: number): void {
    changed.hasReported = true;
    const holders = new Set<string>();
    for (const [node, { interfacesWithAddress, downInterfaces, hasReported }] of this.#nodes) {
      const names = [...interfacesWithAddress].filter((name) => !downInterfaces.has(name));
      if (names.length > 0) holders.add(node);
      for (const name of names) this.#recordLocation(node, name);
      if (hasReported) this.#setSignal(instancePath(`${this.#id}.holds`, node), names.length > 0, tNs);
    }
    if (![...this.#nodes.values()].every(({ hasReported }) => hasReported)) return;
    const { count, holder } = this.#summarizeHolders([...holders]);
    this.#setSignal(`${this.#id}.holders`, count, tNs);
    this.#setSignal(`${this.#id}.holder`, holder, tNs);
  }

  #recordLocation(node: string, name: string): void {
    if (this.#domains === null) return;
    this.#locations.set(`${node}:${name}`, { node, lans: this.#domains.getLans(node, name) });
  }

  #summarizeHolders(holders: readonly string[]): HolderSummary {
    const [first = 'none'] = holders;
    const combined = { count: holders.length, holder: summarizeNames(holders) };
    if (this.#domains === null || (holders.length <= 1 && !this.#isInSeveralNetworks)) return combined;
    const networks = this.#groupNodesByNetwork(this.#domains);
    const holdersByNetwork = networks.map((nodes) => holders.filter((node) => nodes.has(node)));
    const counts = holdersByNetwork.map(({ length }) => length);
    this.#isInSeveralNetworks ||= counts.filter((count) => count > 0).length > 1;
    const [min, max] = [minOf(counts), maxOf(counts)];
    if (max > 1) {
      const conflicting = holdersByNetwork.find(({ length }) => length === max) ?? [];
      this.#addNotice(
        'counted-together',
        `${this.#formatHolders(conflicting)} and appear to be in the same network, so they are counted together. If VLANs or tunnels separate them, list the nodes to observe: nodes: [${conflicting[0] ?? ''}]`,
      );
    }
    if (networks.length === 1) this.#notices.delete('counted-separately');
    if (!this.#isInSeveralNetworks || networks.length === 1) return combined;
    this.#addNotice(
      'counted-separately',
      `${this.#formatHolders(holders)} in separate networks, so each network is counted separately. To observe only one network, list its nodes: nodes: [${first}]`,
    );
    if (max === 0) return combined;
    // One network has a holder and another has none. No single value describes both.
    if (min === 0) return { count: null, holder: null };
    return { count: max, holder: max > 1 ? 'several' : null };
  }

  #formatHolders(nodes: readonly string[]): string {
    return `${nodes.join(', ')} have ${this.#address}`;
  }

  /**
   * Groups the nodes that have ever had the address by network. If any location is unknown, all nodes form one group.
   */
  #groupNodesByNetwork(domains: BroadcastDomains): readonly ReadonlySet<string>[] {
    const locations = [...this.#locations.values()];
    if (locations.some(({ lans }) => lans.length === 0)) return [new Set(this.#nodes.keys())];
    const networks = groupBySharedKeys(locations, ({ lans }) => lans.map((lan) => domains.getDomain(lan)));
    return networks.map((network) => new Set(network.map(({ node }) => node)));
  }

  #addNotice(kind: NoticeKind, text: string): void {
    if (!this.#notices.has(kind)) this.#notices.set(kind, text);
  }
}

import { getOrCreate } from '../../../base/collections/maps.ts';
import { isLinkUp, type AddressObservation, type LinkObservation } from '../observations.ts';

/** Tracks which nodes really have an IP address, and which node owns each MAC address. */
export class AddressOwners {
  readonly #address: string;
  /** The link states, by endpoint ('node:interface'). */
  readonly #links = new Map<string, LinkObservation>();
  /** The endpoints that have the IP address, keyed by endpoint and prefix. */
  readonly #endpointsWithAddress = new Map<string, string>();
  /**
   * Maps each MAC address to the endpoints that have ever had it, and each endpoint to its node. Old endpoints are kept
   * because a neighbor cache entry can outlive the interface.
   */
  readonly #macOwnerHistory = new Map<string, Map<string, string>>();

  constructor(address: string) {
    this.#address = address;
  }

  onLink(link: LinkObservation): void {
    const endpoint = `${link.node}:${link.interface}`;
    if (link.gone) this.#links.delete(endpoint);
    else this.#links.set(endpoint, link);
    getOrCreate(this.#macOwnerHistory, link.mac, () => new Map()).set(endpoint, link.node);
  }

  onAddress({ node, interface: name, address, present }: AddressObservation): void {
    if (!address.startsWith(`${this.#address}/`)) return;
    const endpoint = `${node}:${name}`;
    if (present) this.#endpointsWithAddress.set(`${endpoint} ${address}`, endpoint);
    else this.#endpointsWithAddress.delete(`${endpoint} ${address}`);
  }

  /** Returns the nodes that have the address on an interface that is up and has carrier. */
  getHolders(): ReadonlySet<string> {
    const links = [...this.#endpointsWithAddress.values()].flatMap((endpoint) => this.#links.get(endpoint) ?? []);
    return new Set(links.filter(isLinkUp).map(({ node }) => node));
  }

  /** Returns the nodes that currently have a MAC address. A virtual MAC address can have several. */
  getNodesWithMac(mac: string): readonly string[] {
    const endpoints = [...(this.#macOwnerHistory.get(mac) ?? [])];
    return endpoints.filter(([endpoint]) => this.#links.get(endpoint)?.mac === mac).map(([, node]) => node);
  }

  getNodesThatHadMac(mac: string): readonly string[] {
    return [...(this.#macOwnerHistory.get(mac)?.values() ?? [])];
  }
}

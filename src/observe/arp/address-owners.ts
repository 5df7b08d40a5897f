import { isLinkUp, type AddressObservation, type LinkObservation } from '../observations.ts';

/** Tracks which nodes really have an IP address, and which node owns each MAC address. */
export class AddressOwners {
  readonly #address: string;
  /** The link states, by endpoint. */
  readonly #links = new Map<string, LinkObservation>();
  /** The endpoints that have the IP address, keyed by endpoint and prefix. */
  readonly #endsWithAddress = new Map<string, string>();
  /**
   * The node of every interface that has ever had a MAC address, by address and then by endpoint. Cache entries outlive
   * interfaces.
   */
  readonly #macs = new Map<string, Map<string, string>>();

  constructor(address: string) {
    this.#address = address;
  }

  onLink(link: LinkObservation): void {
    const end = `${link.node}:${link.interface}`;
    if (link.gone) this.#links.delete(end);
    else this.#links.set(end, link);
    const ends = this.#macs.get(link.mac) ?? new Map<string, string>();
    this.#macs.set(link.mac, ends.set(end, link.node));
  }

  onAddress({ node, interface: name, address, present }: AddressObservation): void {
    if (!address.startsWith(`${this.#address}/`)) return;
    const end = `${node}:${name}`;
    if (present) this.#endsWithAddress.set(`${end} ${address}`, end);
    else this.#endsWithAddress.delete(`${end} ${address}`);
  }

  /** Returns the nodes that have the address on an interface that is up and has carrier. */
  holders(): ReadonlySet<string> {
    const links = [...this.#endsWithAddress.values()].flatMap((end) => this.#links.get(end) ?? []);
    return new Set(links.filter(isLinkUp).map(({ node }) => node));
  }

  /** Returns the nodes that currently have a MAC address. A virtual MAC address can have several. */
  nodesWithMac(mac: string): readonly string[] {
    const ends = [...(this.#macs.get(mac) ?? [])];
    return ends.filter(([end]) => this.#links.get(end)?.mac === mac).map(([, node]) => node);
  }

  nodesThatHadMac(mac: string): readonly string[] {
    return [...(this.#macs.get(mac)?.values() ?? [])];
  }
}

import { isLinkUp, type AddressObservation, type LinkObservation } from '../observations.ts';

/** Which nodes really have an IP address, and whose each MAC address is. */
export class AddressOwners {
  readonly #address: string;
  /** by endpoint */
  readonly #links = new Map<string, LinkObservation>();
  /** the endpoints that have the address, by endpoint and prefix */
  readonly #nodesWithMac = new Map<string, string>();
  /** every interface that ever had a MAC address: caches outlive interfaces. By address, then node by endpoint */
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
    if (present) this.#nodesWithMac.set(`${end} ${address}`, end);
    else this.#nodesWithMac.delete(`${end} ${address}`);
  }

  /** The nodes that have the address on an interface that is up with carrier. */
  holders(): ReadonlySet<string> {
    const links = [...this.#nodesWithMac.values()].flatMap((end) => this.#links.get(end) ?? []);
    return new Set(links.filter(isLinkUp).map(({ node }) => node));
  }

  /** The nodes that have a MAC address now: several, where it is a virtual one. */
  nodesWithMac(mac: string): readonly string[] {
    const ends = [...(this.#macs.get(mac) ?? [])];
    return ends.filter(([end]) => this.#links.get(end)?.mac === mac).map(([, node]) => node);
  }

  nodesThatHadMac(mac: string): readonly string[] {
    return [...(this.#macs.get(mac)?.values() ?? [])];
  }
}

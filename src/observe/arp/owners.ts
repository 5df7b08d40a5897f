import { isUp, type AddressSeen, type LinkSeen } from '../seen.ts';

/** Which nodes really have an IP address, and whose each MAC address is. */
export class Owners {
  readonly #address: string;
  /** by endpoint */
  readonly #links = new Map<string, LinkSeen>();
  /** the endpoints that have the address, by endpoint and prefix */
  readonly #having = new Map<string, string>();
  /** every interface that ever had a MAC address: caches outlive interfaces. By address, then node by endpoint */
  readonly #macs = new Map<string, Map<string, string>>();

  constructor(address: string) {
    this.#address = address;
  }

  onLink(seen: LinkSeen): void {
    const end = `${seen.node}:${seen.interface}`;
    if (seen.gone) this.#links.delete(end);
    else this.#links.set(end, seen);
    const ends = this.#macs.get(seen.mac) ?? new Map<string, string>();
    this.#macs.set(seen.mac, ends.set(end, seen.node));
  }

  onAddress({ node, interface: name, address, present }: AddressSeen): void {
    if (!address.startsWith(`${this.#address}/`)) return;
    const end = `${node}:${name}`;
    if (present) this.#having.set(`${end} ${address}`, end);
    else this.#having.delete(`${end} ${address}`);
  }

  /** The nodes that have the address on an interface that is up with carrier. */
  holders(): ReadonlySet<string> {
    const links = [...this.#having.values()].flatMap((end) => this.#links.get(end) ?? []);
    return new Set(links.filter(isUp).map(({ node }) => node));
  }

  /** The nodes that have a MAC address now: several, where it is a virtual one. */
  having(mac: string): readonly string[] {
    const ends = [...(this.#macs.get(mac) ?? [])];
    return ends.filter(([end]) => this.#links.get(end)?.mac === mac).map(([, node]) => node);
  }

  everHaving(mac: string): readonly string[] {
    return [...(this.#macs.get(mac)?.values() ?? [])];
  }
}

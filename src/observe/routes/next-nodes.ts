import type { IpFamily } from '../../ip-address.ts';
import { hostOf } from '../../ip-prefix.ts';
import type { TracedFrame } from './frame-match.ts';
import { nameOf, traceFrame, type TraceOptions } from './frame-trace.ts';
import type { LabNetwork, Port } from './lab-network.ts';
import { entryName, neighborKey } from './neighbor-tables.ts';
import { isCertain, LOST, mayDrop, shared, untraceable, type Passage } from './passage.ts';
import type { Destination } from './route-tables.ts';

/** Where the packets for a next hop go. */
export interface NextNodes extends Passage {
  /** The nodes on the link that have the next hop's address, reachable or not. */
  readonly holders: readonly string[];
  /** The nodes and table entries that the result depends on. */
  readonly visited: ReadonlySet<string>;
}

/** Follows packets of a family from an interface to a neighbour. The neighbour's address may be of the other family. */
export function findNextNodes(
  lab: LabNetwork,
  from: Port,
  neighbor: Destination,
  family: IpFamily,
): NextNodes {
  const search = new NeighborSearch(lab, from, neighbor, family);
  const passage = search.follow();
  const holders = [...new Set(search.holders.map(({ node }) => node.name))];
  return { ...passage, holders, visited: search.visited };
}

class NeighborSearch {
  readonly visited: Set<string> = new Set();
  readonly holders: Port[] = [];
  readonly #lab: LabNetwork;
  readonly #from: Port;
  readonly #neighbor: Destination;
  readonly #address: string;
  readonly #family: IpFamily;

  constructor(lab: LabNetwork, from: Port, neighbor: Destination, family: IpFamily) {
    this.#lab = lab;
    this.#from = from;
    this.#neighbor = neighbor;
    this.#address = hostOf(neighbor.prefix);
    this.#family = family;
    const collect = (port: Port): Passage => {
      if (port.device !== from.device && this.#answers(port)) this.holders.push(port);
      return LOST;
    };
    this.#trace(from, 'request', undefined, { arrive: collect, ignoresState: true });
  }

  follow(): Passage {
    const { node, device } = this.#from;
    const key = neighborKey(device.index, this.#address);
    this.visited.add(entryName(node.name, key));
    const cached = node.neighbors.get(key);
    const macs = new Set(this.holders.map((holder) => holder.device.mac));
    if (cached !== undefined && node.neighbors.isKnown) {
      const passage = this.#packetsTo(cached.mac, true);
      if (cached.isPermanent) return passage;
      if (passage.ends.length > 0 && macs.has(cached.mac)) return this.#ifResolved(passage, true);
      // Packets follow the old entry until the kernel asks again. That happens only while there is traffic.
      const others = [...macs].map((mac) => this.#packetsTo(mac, false));
      if ([passage, ...others].some(({ ends }) => ends.length > 0)) {
        return untraceable(
          `an outdated neighbor entry for ${this.#address} (${nameOf(this.#from)})`,
        );
      }
      return passage.unsupported === undefined ? this.#withoutAnswer() : passage;
    }
    const paths = [...macs]
      .map((mac) => this.#packetsTo(mac, false))
      .filter(({ ends }) => ends.length > 0);
    const passage =
      paths.length > 0 ? this.#ifResolved(shared(paths), false) : this.#withoutAnswer();
    if (node.neighbors.isKnown || !device.isUp) return passage;
    return { unsupported: `a neighbor cache that cannot be read (${node.name})`, ...passage };
  }

  #packetsTo(mac: string, usesMacTables: boolean): Passage {
    return this.#trace(this.#from, 'data', mac, { arrive: reach, usesMacTables });
  }

  /** No holder can be reached. The address may still be behind a proxy, or behind a construct such as a tunnel. */
  #withoutAnswer(): Passage {
    const { family } = this.#neighbor;
    const arrive = (port: Port): Passage => {
      const { isSwitch, devices } = port.node;
      if (
        isSwitch &&
        devices.some(({ type }) => type.kind === 'other') &&
        !devices.some(({ bridgePort }) => bridgePort)
      ) {
        return untraceable(`a switch that does not use a Linux bridge (${port.node.name})`);
      }
      const isProxy =
        port.device.ip.proxies[family] || port.node.network?.settings.all.proxies[family] === true;
      return isProxy ? untraceable(`proxy ${protocolOf(family)} (${nameOf(port)})`) : LOST;
    };
    return this.#trace(this.#from, 'request', undefined, { arrive });
  }

  /** Packets keep arriving only while address resolution works in both directions. */
  #ifResolved(passage: Passage, isCached: boolean): Passage {
    if (passage.unsupported !== undefined) return passage;
    const from = this.#from;
    const only = (wanted: Port): Pick<TraceOptions, 'arrive'> => ({
      arrive: (port) => (port.device === wanted.device ? reach(port) : LOST),
    });
    for (const end of passage.ends) {
      const request = this.#trace(from, 'request', undefined, only(end));
      const reply = this.#trace(end, 'reply', from.device.mac, only(from));
      // If some packets are lost on the way there, a broken exchange only loses more.
      if (!passage.loses && ![request, reply].every(isCertain)) {
        const exchange = `${protocolOf(this.#neighbor.family)} between ${nameOf(from)} and ${nameOf(end)}`;
        return mayDrop(
          passage,
          request.unsupported ??
            reply.unsupported ??
            `a fault that stops ${exchange}, but not other packets`,
        );
      }
      const setting = this.#sourceCheck(end, isCached);
      if (setting !== undefined) return mayDrop(passage, `${setting} (${nameOf(end)})`);
    }
    return passage;
  }

  /** Names a sysctl that makes the neighbour's behaviour depend on the source address. */
  #sourceCheck(port: Port, hasAnswered: boolean): string | undefined {
    const settings = [
      port.device.ip,
      ...(port.node.network ? [port.node.network.settings.all] : []),
    ];
    if (this.#family === 'ipv4' && settings.some(({ rpFilter }) => rpFilter)) return 'rp_filter';
    if (hasAnswered || this.#neighbor.family === 'ipv6') return undefined;
    if (settings.some(({ arpFilter }) => arpFilter) && !this.#hasAddress(port)) return 'arp_filter';
    return arpIgnoreOf(port) > 1 ? 'arp_ignore above 1' : undefined;
  }

  /** IPv4 answers for every local address of the VRF unless arp_ignore is set. IPv6 answers only for the interface's own. */
  #answers(port: Port): boolean {
    if (this.#hasAddress(port)) return true;
    const { node, device } = port;
    const match = node.routes.lookUp(
      node.network?.rules ?? [],
      node.tableOf(device),
      this.#neighbor,
    )?.route;
    // Routers also answer for the anycast address of each of their IPv6 networks.
    if (this.#neighbor.family === 'ipv6') return match?.action === 'anycast';
    return match?.action === 'local' && ![1, 2].includes(arpIgnoreOf(port));
  }

  #hasAddress({ device }: Port): boolean {
    return device.addresses.some((address) => hostOf(address) === this.#address);
  }

  #trace(
    from: Port,
    kind: TracedFrame['kind'],
    destination: string | undefined,
    options: Omit<TraceOptions, 'lab' | 'visited'>,
  ): Passage {
    const family = kind === 'data' ? this.#family : this.#neighbor.family;
    const frame = { kind, family, source: from.device.mac, destination, tags: [] };
    return traceFrame(from, frame, { ...options, lab: this.#lab, visited: this.visited });
  }
}

function reach(port: Port): Passage {
  return { ends: [port], loses: false };
}

function arpIgnoreOf({ node, device }: Port): number {
  return Math.max(device.ip.arpIgnore, node.network?.settings.all.arpIgnore ?? 0);
}

function protocolOf(family: IpFamily): string {
  return family === 'ipv4' ? 'ARP' : 'NDP';
}

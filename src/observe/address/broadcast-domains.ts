import type { Topology } from '../../lab/topology.ts';
import { buildUnionFind } from '../union-find.ts';
import { getNodeEndpoints } from '../topology-queries.ts';
import { LanLocator } from '../lan-locator.ts';
import type { LinkObservation } from '../observations.ts';

/** A LAN of the lab, by its number. */
export type LanIndex = number;

/** What is bridged with something that is no wire of the lab: a tunnel, whose other end may be bridged elsewhere. */
const TUNNEL_LAN: LanIndex = -1;
/** Ports of Open vSwitch have it for a master, and no state of a bridge's port. */
const OPEN_VSWITCH = 'ovs-system';

/**
 * Which interfaces could be in one broadcast domain. Only what surely is not joined is apart: VLANs of a LAN, bridges in nodes,
 * bridged tunnels, and LANs at a node of which nobody knows what it forwards count as joined.
 */
export class BroadcastDomains {
  readonly #topology: Topology;
  readonly #locator: LanLocator;
  /** ports of bridges in nodes: [node, port, bridge], by node and port */
  readonly #ports = new Map<string, readonly [string, string, string]>();
  #findDomain: ((key: LanIndex | string) => LanIndex | string) | null = null;

  constructor(topology: Topology) {
    this.#topology = topology;
    this.#locator = new LanLocator(topology);
  }

  onLink(link: LinkObservation): void {
    this.#locator.onLink(link);
    const { node, interface: port, gone, bridge = null, portState } = link;
    const isPort = !gone && bridge !== null && (portState !== null || bridge === OPEN_VSWITCH);
    if (isPort) this.#ports.set(`${node}:${port}`, [node, port, bridge]);
    else this.#ports.delete(`${node}:${port}`);
    this.#findDomain = null;
  }

  /** The domain that a LAN is in now, by a mark of its own. */
  getDomain(lan: LanIndex): LanIndex | string {
    this.#findDomain ??= buildUnionFind(this.#listBridgedLans());
    return this.#findDomain(lan);
  }

  /** None: it is not known where an interface leads (lo, a tunnel). */
  getLans(node: string, name: string): readonly LanIndex[] {
    return this.#locator
      .locateInterface(node, name)
      .map((location) => Number(location.split('/')[0]));
  }

  /** LANs that something in a node joins, or may join. */
  #listBridgedLans(): readonly (readonly (LanIndex | string)[])[] {
    const ports = [...this.#ports.values()].map(([node, port, bridge]) => {
      const lans = this.getLans(node, port);
      return [`${node}:${bridge}`, ...(lans.length === 0 ? [TUNNEL_LAN] : lans)];
    });
    const unknown = this.#topology.nodes.filter(({ mappedImage }) => mappedImage === '');
    return [
      ...ports,
      ...unknown.map(({ name }) =>
        getNodeEndpoints(this.#topology, name).flatMap((end) => this.getLans(name, end.interface)),
      ),
    ];
  }
}

import type { Topology } from '../../../model/topology/topology.ts';
import { buildUnionFind } from '../../../base/collections/union-find.ts';
import { getNodeEndpoints } from '../topology-queries.ts';
import { LanLocator } from '../lan-locator.ts';
import type { LinkObservation } from '../observations.ts';

/** The index of a LAN in the lab. */
export type LanIndex = number;

/**
 * A placeholder LAN for bridge ports that are not lab links, such as tunnels. The far end of a tunnel may be bridged to
 * another LAN.
 */
const TUNNEL_LAN: LanIndex = -1;
/** The master device of all Open vSwitch ports. These ports have no bridge port state. */
const OPEN_VSWITCH = 'ovs-system';

/**
 * Determines which interfaces could be in the same broadcast domain. Only interfaces that are certainly unconnected
 * count as separate. The VLANs of a LAN count as connected. So do LANs that meet at a bridge inside a node, at a
 * bridged tunnel, or at a node whose forwarding behavior is unknown.
 */
export class BroadcastDomains {
  readonly #topology: Topology;
  readonly #locator: LanLocator;
  /** The bridge ports inside nodes, keyed by 'node:port'. */
  readonly #ports = new Map<string, { readonly node: string; readonly port: string; readonly bridge: string }>();
  #findDomain: ((key: LanIndex | string) => LanIndex | string) | null = null;

  constructor(topology: Topology) {
    this.#topology = topology;
    this.#locator = new LanLocator(topology);
  }

  onLink(link: LinkObservation): void {
    this.#locator.onLink(link);
    const { node, interface: port, gone, bridge, portState } = link;
    const isPort = !gone && bridge !== null && (portState !== null || bridge === OPEN_VSWITCH);
    if (isPort) this.#ports.set(`${node}:${port}`, { node, port, bridge });
    else this.#ports.delete(`${node}:${port}`);
    this.#findDomain = null;
  }

  /** Returns a key for the broadcast domain that the LAN currently belongs to. */
  getDomain(lan: LanIndex): LanIndex | string {
    this.#findDomain ??= buildUnionFind(this.#listBridgedLans());
    return this.#findDomain(lan);
  }

  /** Returns the LANs of an interface. The list is empty if they are unknown, as for lo or a tunnel. */
  getLans(node: string, name: string): readonly LanIndex[] {
    return this.#locator.locateInterface(node, name).map((location) => Number(location.split('/')[0]));
  }

  /** Returns the groups of LANs that a node connects or may connect. */
  #listBridgedLans(): readonly (readonly (LanIndex | string)[])[] {
    const ports = [...this.#ports.values()].map(({ node, port, bridge }) => {
      const lans = this.getLans(node, port);
      return [`${node}:${bridge}`, ...(lans.length === 0 ? [TUNNEL_LAN] : lans)];
    });
    const unknownImageNodes = this.#topology.nodes.filter(({ mappedImage }) => mappedImage === '');
    return [
      ...ports,
      ...unknownImageNodes.map(({ name }) =>
        getNodeEndpoints(this.#topology, name).flatMap((end) => this.getLans(name, end.interface)),
      ),
    ];
  }
}

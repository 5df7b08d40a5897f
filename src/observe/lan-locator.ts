import { endpointName, type Topology } from '../lab/topology.ts';
import type { ControlFrame } from './decode/frame.ts';
import { getLanIndexByLink } from './topology-queries.ts';
import type { LinkObservation } from './observations.ts';

/**
 * Where in a lab something is said: a LAN (links that bridges join) and the VLAN tags there. '0', '0/10', '2/100.10'.
 * What is unique in a network (a VRID, a router id, an address) is unique in one place only.
 */
export type LanLocation = string;

/** An end of a link that carries the frames of an interface, and the place of these frames. */
export interface UnderlyingPort {
  readonly interface: string;
  readonly location: LanLocation;
}

interface InterfaceStackEntry {
  readonly ifindex: number | undefined;
  readonly lower: number;
  readonly vlan: number | null;
  readonly master: string | null;
}

/** The deepest stack of interfaces that is looked through: a VLAN in a VLAN on a bond, with room to spare. */
const MAX_STACK_DEPTH = 6;

/** Places of frames, and of the interfaces of nodes: those in the lab file, and VLANs, macvlans, bonds, bridges on them. */
export class LanLocator {
  readonly #lanByLink: ReadonlyMap<string, number>;
  readonly #lanByEndpoint = new Map<string, number>();
  readonly #interfaces = new Map<string, Map<string, InterfaceStackEntry>>();

  constructor(topology: Topology) {
    this.#lanByLink = getLanIndexByLink(topology);
    for (const link of topology.links) {
      const lan = this.#lanByLink.get(link.id) ?? -1;
      for (const end of [link.a, link.b]) this.#lanByEndpoint.set(endpointName(end), lan);
    }
  }

  onLink(link: LinkObservation): void {
    const interfaces = this.#interfaces.get(link.node) ?? new Map<string, InterfaceStackEntry>();
    this.#interfaces.set(link.node, interfaces);
    if (link.gone) {
      interfaces.delete(link.interface);
      return;
    }
    const { ifindex, lower = 0, vlan = null, bridge: master = null } = link;
    interfaces.set(link.interface, { ifindex, lower, vlan, master });
  }

  locateFrame({ link, vlans }: ControlFrame): LanLocation {
    return formatLocation(this.#lanByLink.get(link) ?? -1, vlans);
  }

  /** None for an interface that leads to no wire of the lab, as far as is known (lo, a dummy, a tunnel). */
  locateInterface(node: string, name: string): readonly LanLocation[] {
    return [...new Set(this.getUnderlyingPorts(node, name).map(({ location }) => location))];
  }

  locateNode(node: string): readonly LanLocation[] {
    return [...(this.#interfaces.get(node)?.keys() ?? [])].flatMap((name) =>
      this.locateInterface(node, name),
    );
  }

  getUnderlyingPorts(node: string, name: string): readonly UnderlyingPort[] {
    return this.#findPortsBelow(node, name, [], MAX_STACK_DEPTH);
  }

  /** The interfaces of a node that belong to this VRF, bridge or bond. With `null`, the interfaces that belong to none. */
  withMaster(node: string, master: string | null): readonly string[] {
    const interfaces = [...(this.#interfaces.get(node) ?? [])];
    return interfaces.filter(([, each]) => each.master === master).map(([name]) => name);
  }

  #findPortsBelow(
    node: string,
    name: string,
    vlans: readonly number[],
    depth: number,
  ): readonly UnderlyingPort[] {
    const lan = this.#lanByEndpoint.get(`${node}:${name}`);
    if (lan !== undefined) return [{ interface: name, location: formatLocation(lan, vlans) }];
    const interfaces = this.#interfaces.get(node);
    const found = interfaces?.get(name);
    if (interfaces === undefined || found === undefined || depth === 0) return [];
    const lowerInterfaces = [...interfaces].filter(([, each]) =>
      found.lower === 0 ? each.master === name : each.ifindex === found.lower,
    );
    const tags = found.vlan === null ? vlans : [found.vlan, ...vlans];
    return lowerInterfaces.flatMap(([each]) => this.#findPortsBelow(node, each, tags, depth - 1));
  }
}

/** The place without its VLAN tags, which a switch on the way may change. */
export function stripVlanTags(location: LanLocation): string {
  return location.replace(/\/.*/, '');
}

function formatLocation(lan: number, vlans: readonly number[]): LanLocation {
  return vlans.length === 0 ? String(lan) : `${String(lan)}/${vlans.join('.')}`;
}

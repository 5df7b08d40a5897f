import { getOrCreate } from '../../base/collections/maps.ts';
import { endpointName, type Topology } from '../../model/topology/topology.ts';
import type { ControlFrame } from './decode/frame.ts';
import { getLanIndexByLink } from './topology-queries.ts';
import type { LinkObservation } from './observations.ts';

/**
 * Identifies a LAN (a set of links connected by bridges) and a VLAN in it. The format is the LAN index followed by the
 * VLAN tags, such as '0', '0/10' or '2/100.10'. VRIDs, router IDs and addresses are unique only within one location.
 */
export type LanLocation = string;

/** A link endpoint that carries the frames of an interface, and the location of these frames. */
export interface UnderlyingPort {
  readonly interface: string;
  readonly location: LanLocation;
}

/** The maximum depth of stacked interfaces to search. It covers a VLAN in a VLAN on a bond, with some margin. */
const MAX_STACK_DEPTH = 6;

/**
 * Finds the LAN and VLAN that a frame or an interface belongs to. It covers the lab file's interfaces and the VLANs,
 * macvlans, bonds and bridges on top of them.
 */
export class LanLocator {
  readonly #lanByLink: ReadonlyMap<string, number>;
  readonly #lanByEndpoint = new Map<string, number>();
  /** The last report of each existing interface, by node and name. */
  protected readonly links = new Map<string, Map<string, LinkObservation>>();

  constructor(topology: Topology) {
    this.#lanByLink = getLanIndexByLink(topology);
    for (const link of topology.links) {
      const lan = this.#lanByLink.get(link.id) ?? -1;
      for (const end of [link.a, link.b]) this.#lanByEndpoint.set(endpointName(end), lan);
    }
  }

  onLink(link: LinkObservation): void {
    const interfaces = getOrCreate(this.links, link.node, () => new Map());
    if (link.gone) interfaces.delete(link.interface);
    else interfaces.set(link.interface, link);
  }

  locateFrame({ link, vlans }: ControlFrame): LanLocation {
    return formatLocation(this.#lanByLink.get(link) ?? -1, vlans);
  }

  /** Returns an empty list for an interface that leads to no known lab link, such as lo, a dummy or a tunnel. */
  locateInterface(node: string, name: string): readonly LanLocation[] {
    return [...new Set(this.getUnderlyingPorts(node, name).map(({ location }) => location))];
  }

  getUnderlyingPorts(node: string, name: string): readonly UnderlyingPort[] {
    return this.#findPortsBelow(node, name, [], MAX_STACK_DEPTH);
  }

  /**
   * Returns the interfaces of a node that belong to this VRF, bridge or bond. For `null`, returns those without a
   * master.
   */
  listByMaster(node: string, master: string | null): readonly string[] {
    const interfaces = [...(this.links.get(node) ?? [])];
    return interfaces.filter(([, each]) => each.bridge === master).map(([name]) => name);
  }

  #findPortsBelow(node: string, name: string, vlans: readonly number[], depth: number): readonly UnderlyingPort[] {
    const lan = this.#lanByEndpoint.get(`${node}:${name}`);
    if (lan !== undefined) return [{ interface: name, location: formatLocation(lan, vlans) }];
    const interfaces = this.links.get(node);
    const link = interfaces?.get(name);
    if (interfaces === undefined || link === undefined || depth === 0) return [];
    const { lower, vlan } = link;
    const lowerInterfaces = [...interfaces].filter(([, each]) =>
      lower === 0 ? each.bridge === name : each.ifindex === lower,
    );
    const tags = vlan === null ? vlans : [vlan, ...vlans];
    return lowerInterfaces.flatMap(([each]) => this.#findPortsBelow(node, each, tags, depth - 1));
  }
}

/** Returns the location without its VLAN tags, which a switch on the path may change. */
export function stripVlanTags(location: LanLocation): string {
  return location.replace(/\/.*/, '');
}

function formatLocation(lan: number, vlans: readonly number[]): LanLocation {
  return vlans.length === 0 ? String(lan) : `${lan}/${vlans.join('.')}`;
}

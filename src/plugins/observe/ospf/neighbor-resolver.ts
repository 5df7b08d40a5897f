import { maxOf } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { toHostAddress } from '../../../base/net/ip-prefix.ts';
import type { LanLocation } from '../lan-locator.ts';
import { PROXIMITY, type NetworkId, type NetworkLocator } from '../network-locator.ts';
import type { AddressObservation } from '../observations.ts';
import { setMembership } from '../set-membership.ts';
import type { OspfNeighbor } from './ospf-neighbors.ts';

/** A node that may be a neighbor, and how close its interface is to the local interface. */
export interface ResolvedNeighbor {
  readonly node: string;
  readonly proximity: number;
}

/**
 * Resolves OSPF neighbors to lab nodes. Addresses and router IDs are unique only within one network, so the closest
 * node with the address or ID is the neighbor.
 */
export class OspfNeighborResolver {
  readonly #locator: NetworkLocator;
  /** The interfaces that have each address, by address and node. */
  readonly #addresses = new Map<string, Map<string, Set<string>>>();
  /** The locations into which each router has sent hellos, by router ID and node. */
  readonly #routerIds = new Map<string, Map<string, Set<LanLocation>>>();

  constructor(locator: NetworkLocator) {
    this.#locator = locator;
  }

  onAddress({ node, interface: name, address, present }: AddressObservation): void {
    const owners = getOrCreate(this.#addresses, toHostAddress(address), () => new Map());
    const interfaces = getOrCreate(owners, node, () => new Set());
    setMembership(interfaces, name, present);
  }

  /** Returns the nodes that have or had an address. */
  listOwners(address: string): readonly string[] {
    return [...(this.#addresses.get(address)?.keys() ?? [])];
  }

  /**
   * Records a node's router ID, and returns true if that is new information.
   * @param location where the node sent the hello. Undefined if chaos saw it only behind a switch.
   */
  onHello(node: string, routerId: string, location: LanLocation | undefined): boolean {
    const owners = getOrCreate(this.#routerIds, routerId, () => new Map());
    const isNew = location === undefined ? !owners.has(node) : owners.get(node)?.has(location) !== true;
    const locations = getOrCreate(owners, node, () => new Set());
    if (location !== undefined) locations.add(location);
    return isNew;
  }

  resolve(localNode: string, { interface: name, address, routerId }: OspfNeighbor): ResolvedNeighbor | undefined {
    return this.resolveIn(localNode, this.#locator.locateNetwork(localNode, name), routerId, address);
  }

  resolveIn(localNode: string, network: NetworkId, routerId: string, address = ''): ResolvedNeighbor | undefined {
    const locator = this.#locator;
    const rank = (
      owners: ReadonlyMap<string, ReadonlySet<string>> | undefined,
      locate: (node: string, place: string) => NetworkId,
    ): readonly ResolvedNeighbor[] =>
      [...(owners ?? [])]
        .filter(([node]) => node !== localNode)
        .map(([node, places]) => {
          const proximities = [...places].map((place) => locator.getProximity(network, locate(node, place)));
          return { node, proximity: maxOf([PROXIMITY.UNRELATED, ...proximities]) };
        });
    const byAddress = rank(this.#addresses.get(address), (node, name) => locator.locateNetwork(node, name));
    const byRouterId = rank(this.#routerIds.get(routerId), (_node, location) => locator.getNetwork(location));
    const closest = maxOf([...byAddress, ...byRouterId].map(({ proximity }) => proximity));
    for (const candidates of [byAddress, byRouterId]) {
      const [first, second] = candidates.filter(({ proximity }) => proximity === closest);
      if (first !== undefined && second === undefined) return first;
    }
    // Hellos inside a tunnel are not visible, but a router ID is usually one of the router's addresses.
    const [owner, second] = this.listOwners(routerId).filter((node) => node !== localNode);
    const isOnlyEvidence = byRouterId.length === 0 && address === '' && second === undefined;
    return owner !== undefined && isOnlyEvidence ? { node: owner, proximity: PROXIMITY.UNRELATED } : undefined;
  }
}

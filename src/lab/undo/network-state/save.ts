import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { decodeAttributes } from '../../../base/linux/netlink/message.ts';
import { decodeAddress, RTM_ADDRESS } from '../../../base/linux/rtnetlink/address.ts';
import { decodeLink, dumpLinks } from '../../../base/linux/rtnetlink/link.ts';
import type { SavedNetwork } from '../undo-action.ts';
import { saveAddresses } from './addresses.ts';
import { isManualKernelRoute, findSubnetsWithoutRoute } from './connected-routes.ts';
import { isStaticProtocol } from './messages.ts';
import { saveNeighbors } from './neighbors.ts';
import { isStaticNextHop, listNextHops, findNextHopsOn, type NextHopObject } from './next-hops.ts';
import { listRoutes, parseRoute, type RouteMessage } from './route-message.ts';

/** From linux/if_link.h. */
const LINK_HEADER_BYTES = 16;
const IFLA = { LINK: 5, LINK_NETNSID: 37 } as const;

interface StackedInterface {
  readonly index: number;
  readonly adminUp: boolean;
  /** The index of the parent interface in the same namespace, such as the parent of a VLAN, or 0 if there is none. */
  readonly parentIndex: number;
  readonly masterIndex: number;
}

/**
 * Returns the CLOCK_MONOTONIC time in milliseconds. All processes share this clock, so the watchdog can also compute
 * the remaining lifetimes of saved addresses and routes.
 */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}

/** Saves the static configuration that the kernel deletes when this interface goes down. */
export function saveInterface(socket: NetlinkSocket, index: number): SavedNetwork {
  const links = listStackedInterfaces(socket);
  // VLANs go down with their parent. A bridge or a bond only loses carrier, which deletes its next-hop objects.
  const stacked = findAffectedInterfaces(index, links, (link, other) => other.parentIndex === link.index);
  const withoutCarrier = findAffectedInterfaces(
    index,
    links,
    (link, other) => other.parentIndex === link.index || other.index === link.masterIndex,
  );
  const addresses = saveAddresses(socket, stacked);
  const sources = addresses.map(getAddress);
  const nextHops = findNextHopsOn(listNextHops(socket), withoutCarrier).filter(isStaticNextHop);
  const isAffected = (route: RouteMessage): boolean =>
    nextHops.some(({ id }) => id === route.nextHopId) ||
    route.hops.some((hop) => stacked.has(hop.interfaceIndex)) ||
    // When an IPv6 address is deleted, every route that uses it as `src` loses that setting, even on other interfaces.
    sources.includes(route.preferredSource ?? '');
  const routes = listRoutes(socket).filter((route) => isStaticProtocol(route.protocol) || isManualKernelRoute(route));
  const up = links.filter((link) => link.adminUp && stacked.has(link.index));
  // Competing routes are saved too, because their order decides which one is used.
  const affectedKeys = new Set(routes.filter(isAffected).map(({ key }) => key));
  const routesToSave = routes.filter(({ key }) => affectedKeys.has(key));
  return {
    ...saveRoutes(routesToSave, nextHops),
    addresses: addresses.map(toBase64),
    neighbors: saveNeighbors(socket, stacked).map(toBase64),
    withoutConnectedRoute: findSubnetsWithoutRoute(socket, new Set(up.map((link) => link.index))),
    stacked: links
      .filter((link) => link.index !== index && stacked.has(link.index))
      .map((link) => ({ index: link.index, wasUp: link.adminUp })),
  };
}

/** Leaves out the next-hop objects, and the routes that use them. */
export function withoutNextHops(saved: SavedNetwork): SavedNetwork {
  const routes = saved.routes.filter((body) => parseRoute(Buffer.from(body, 'base64')).nextHopId === 0);
  return { ...saved, routes, nextHops: [] };
}

export function saveRoutes(routes: readonly RouteMessage[], nextHops: readonly NextHopObject[] = []): SavedNetwork {
  return {
    addresses: [],
    routes: routes.map(({ body }) => toBase64(body)),
    nextHops: nextHops.map(({ netlinkBody }) => toBase64(netlinkBody)),
    savedAtMs: monotonicMs(),
  };
}

function listStackedInterfaces(socket: NetlinkSocket): readonly StackedInterface[] {
  return socket.dump(dumpLinks(), (message) => {
    const { index, adminUp, master } = decodeLink(message);
    const attributes = decodeAttributes(message.body, LINK_HEADER_BYTES);
    const lower = attributes.has(IFLA.LINK_NETNSID) ? undefined : attributes.get(IFLA.LINK);
    return { index, adminUp, masterIndex: master, parentIndex: lower?.readUInt32LE(0) ?? 0 };
  });
}

/** Returns the interface and all interfaces that it affects, directly or indirectly. */
function findAffectedInterfaces(
  start: number,
  links: readonly StackedInterface[],
  affects: (link: StackedInterface, other: StackedInterface) => boolean,
): ReadonlySet<number> {
  const found = new Set(links.filter(({ index }) => index === start));
  for (const link of found) {
    for (const other of links) if (affects(link, other)) found.add(other);
  }
  return new Set([...found].map(({ index }) => index));
}

export function getAddress(body: Buffer): string {
  const { address } = decodeAddress({ type: RTM_ADDRESS.NEW, flags: 0, sequence: 0, portId: 0, body });
  return address.slice(0, address.indexOf('/'));
}

export function toBase64(body: Buffer): string {
  return body.toString('base64');
}

import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import type { NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { decodeAddress, dumpAddressesRequest } from '../../../base/linux/rtnetlink/address.ts';
import { RTM_ROUTE } from '../../../base/linux/rtnetlink/route.ts';
import { toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import type { SavedNetwork } from '../undo-action.ts';
import { encodeRoute, listRoutes, type RouteMessage } from './route-message.ts';

const RTPROT_KERNEL = 2;

type InterfaceSubnets = NonNullable<SavedNetwork['withoutConnectedRoute']>;

/**
 * Returns whether a route is marked `proto kernel` but was added manually. The kernel never creates a route with a
 * gateway, so it will not add such a route again.
 */
export function isManualKernelRoute({ protocol, hops }: RouteMessage): boolean {
  return protocol === RTPROT_KERNEL && hops.some(({ gateway }) => gateway !== null);
}

/**
 * Returns the subnets on these interfaces that have no connected route, for example because the lab has replaced it.
 */
export function findSubnetsWithoutRoute(socket: NetlinkSocket, indexes: ReadonlySet<number>): InterfaceSubnets {
  const routes = listRoutes(socket);
  return socket
    .dump(dumpAddressesRequest(), decodeAddress)
    .filter(({ index }) => indexes.has(index))
    .map(({ index, address }) => ({ index, prefix: toNetworkPrefix(address) }))
    .filter((subnet) => !routes.some((route) => isConnectedRoute(route, subnet)));
}

/** Returns requests that delete the connected routes that the kernel has added for these subnets. */
export function buildConnectedRouteDeletions(
  socket: NetlinkSocket,
  subnets: InterfaceSubnets,
): readonly NetlinkRequest[] {
  if (subnets.length === 0) return [];
  return listRoutes(socket)
    .filter((route) => subnets.some((subnet) => isConnectedRoute(route, subnet)))
    .map((route) => ({
      description: `the deletion of route ${route.prefix}`,
      type: RTM_ROUTE.DEL,
      flags: 0,
      body: encodeRoute({ ...route, expiresS: null }),
    }));
}

function isConnectedRoute(route: RouteMessage, { index, prefix }: InterfaceSubnets[number]): boolean {
  return (
    route.protocol === RTPROT_KERNEL &&
    route.prefix === prefix &&
    !route.isForOwnAddress &&
    route.hops.some((hop) => hop.interfaceIndex === index && hop.gateway === null)
  );
}

import { unique } from '../../../base/collections/lists.ts';
import { decodeAddress, dumpAddressesRequest } from '../../../base/linux/rtnetlink/address.ts';
import { RTM_ROUTE } from '../../../base/linux/rtnetlink/route.ts';
import { coveringPrefixes, toHostAddress } from '../../../base/net/ip-prefix.ts';
import { isPoweredOff, type StartedLab, type StartedNode } from '../../../lab/drivers/lab.ts';
import { toNodeRef } from '../../../lab/undo/refs.ts';
import { isStaticProtocol } from '../../../lab/undo/network-state/messages.ts';
import { encodeRoute, listRoutes, type RouteMessage } from '../../../lab/undo/network-state/route-message.ts';
import { saveRoutes } from '../../../lab/undo/network-state/save.ts';
import { withNodeNetlink } from '../../../lab/undo/network.ts';
import type { NodeFaultContext } from '../inject.ts';
import { findInterface } from '../node/find-interface-runtime.ts';

/**
 * Route sources that are not routing protocols: redirects, the kernel, router advertisements, keepalived and FRR's
 * staticd.
 */
const NON_LEARNED_PROTOCOLS: readonly number[] = [1, 2, 9, 18, 196];

const RTN = { UNICAST: 1, LOCAL: 2 } as const;
const LOCAL_TABLE = 255;
const LOOPBACK_INDEX = 1;

/**
 * Returns the node's own addresses within the prefix. Returns an empty list if the node also forwards traffic for part
 * of the prefix.
 */
export function findLocalOnlyAddresses(node: StartedNode, prefix: string): readonly string[] {
  const routes = withNodeNetlink(node, listRoutes);
  const localPrefixes = routes
    .filter(({ type, table }) => type === RTN.LOCAL && table === LOCAL_TABLE)
    .map((route) => route.prefix);
  if (coveringPrefixes(prefix).some((each) => localPrefixes.includes(each))) return [toHostAddress(prefix)];
  const isInside = (other: string): boolean => coveringPrefixes(other).includes(prefix);
  const forwards = (route: RouteMessage): boolean =>
    route.type === RTN.UNICAST &&
    route.hops.some(({ interfaceIndex }) => interfaceIndex !== LOOPBACK_INDEX) &&
    !localPrefixes.includes(route.prefix) &&
    isInside(route.prefix);
  return routes.some(forwards) ? [] : localPrefixes.filter(isInside).map(toHostAddress);
}

/** Returns the node's routes for exactly this prefix, in all tables. */
export function listRoutesTo(node: StartedNode, prefix: string): readonly RouteMessage[] {
  return withNodeNetlink(node, listRoutes).filter((route) => route.prefix === prefix && !route.isForOwnAddress);
}

/** Returns whether a routing protocol, such as BGP or OSPF, installed the route. */
export function isLearnedRoute({ protocol }: RouteMessage): boolean {
  return !isStaticProtocol(protocol) && !NON_LEARNED_PROTOCOLS.includes(protocol);
}

/** Deletes kernel routes, and restores them when the fault ends. */
export async function deleteRoutes(
  node: StartedNode,
  prefix: string,
  routes: readonly RouteMessage[],
  { undo }: NodeFaultContext,
): Promise<string> {
  const requests = routes.map((route) => ({
    description: `${node.name}: delete the route to ${prefix}`,
    type: RTM_ROUTE.DEL,
    flags: 0,
    body: encodeRoute({ ...route, expiresS: null }),
  }));
  await undo.step({
    about: `${node.name}: restore the routes to ${prefix}`,
    apply: () => {
      withNodeNetlink(node, (socket) => {
        socket.request(requests);
      });
    },
    undo: { do: 'restore-routes', node: toNodeRef(node), prefix, ...saveRoutes(routes) },
  });
  const tables = unique(routes.map(({ table }) => table)).join(', ');
  return `${node.name}: no route to ${prefix} (deleted ${routes.length} from table ${tables})`;
}

/** Returns the neighbors whose routing daemons route the prefix through this node. */
export function findNeighborsRoutingVia(lab: StartedLab, node: StartedNode, prefix: string): readonly string[] {
  const addresses = withNodeNetlink(node, (socket) => socket.dump(dumpAddressesRequest(), decodeAddress));
  const nodeAddresses = new Set(addresses.map(({ address }) => address.split('/')[0]));
  const isViaNode = (route: RouteMessage): boolean =>
    isLearnedRoute(route) && route.hops.some(({ gateway }) => gateway !== null && nodeAddresses.has(gateway));
  return findNeighborNodes(lab, node.name).filter((name) => listRoutesTo(lab.node(name), prefix).some(isViaNode));
}

/** Returns the running nodes that are linked to a node, directly or through switches. */
function findNeighborNodes(lab: StartedLab, start: string): readonly string[] {
  const found = new Set<string>();
  const searched = new Set([start]);
  for (const name of searched) {
    const peerEnds = lab.topology.links.flatMap(({ a, b }) => [
      ...(a.node === name ? [b] : []),
      ...(b.node === name ? [a] : []),
    ]);
    for (const end of peerEnds) {
      const peer = lab.node(end.node);
      if (end.node === start || isPoweredOff(peer)) continue;
      found.add(end.node);
      const isSwitchPort = (findInterface(peer, end.interface)?.master ?? 0) !== 0;
      if (isSwitchPort) searched.add(end.node);
    }
  }
  return [...found];
}

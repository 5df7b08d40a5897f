import { readFileSync } from 'node:fs';
import { listLinks } from '../../../base/linux/rtnetlink/link.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { getPrefixLength, isInPrefix, toHostAddress } from '../../../base/net/ip-prefix.ts';
import type { Topology, TopologyLink } from '../../../model/topology/topology.ts';
import { listRoutes, parseRoute, type RouteMessage } from '../../undo/network-state/route-message.ts';
import { saveInterface } from '../../undo/network-state/save.ts';
import { withNodeNetlink } from '../../undo/network.ts';
import { toNodeRef } from '../../undo/refs.ts';
import type { SavedNetwork } from '../../undo/undo-action.ts';
import { requireInterface } from '../../wire/links/adopt-veth-pairs.ts';
import type { LabContext, StartedNode } from '../lab.ts';
import { classifyInterfaces } from './node-interfaces.ts';

/** A link end that could go down for a carrier loss. */
interface Candidate {
  readonly side: 'a' | 'b';
  readonly node: StartedNode;
  readonly interface: string;
  readonly index: number;
  readonly isUp: boolean;
  readonly saved: SavedNetwork;
  /** A destination for which the node would fail over, although it would not after a real carrier loss. */
  readonly reroutedPrefix: string | undefined;
}

/**
 * Chooses the end of a link that goes down for a carrier loss, and journals the return of the link. The other end sees
 * a real carrier loss.
 * @param link a link with the kernel's interface names
 */
export async function prepareCarrierLoss(
  link: TopologyLink,
  getNode: (name: string) => StartedNode,
  topology: Topology,
  context: LabContext,
): Promise<'a' | 'b'> {
  const ends = (['a', 'b'] as const).map((side) =>
    readCandidate(side, getNode(link[side].node), link[side].interface, topology),
  );
  const stoppedNodes = context.faultScope?.stoppedNodes ?? [];
  const [chosen, peer] = ends.toSorted((a, b) => getCost(a, stoppedNodes) - getCost(b, stoppedNodes)) as [
    Candidate,
    Candidate,
  ];
  // The steps are undone in reverse order. A peer keeps its addresses, unless a failover moves them.
  for (const [{ node, interface: name }, saved] of [
    [peer, { ...peer.saved, addresses: [] }],
    [chosen, chosen.saved],
  ] as const) {
    // A vendor's system manages its kernel by itself.
    if (node.topology.vendor !== undefined) continue;
    const undo = { do: 'repair-network', node: toNodeRef(node), interface: name, ...saved } as const;
    await context.journal?.(`${node.name}:${name}: restore the static configuration`, undo);
  }
  const { node, interface: name, index, isUp, reroutedPrefix } = chosen;
  const undo = { do: 'interface-up', node: toNodeRef(node), interface: name, index, wasUp: isUp } as const;
  await context.journal?.(`${node.name}:${name}: bring the interface up`, undo);
  if (reroutedPrefix !== undefined) {
    const message = `chaos had to shut down ${name} to remove the carrier of link ${link.id}. That let another route replace the static route to ${reroutedPrefix}, which Linux would keep using after a real carrier loss. Use admin-down or black-hole`;
    let isReported = false;
    context.linkNamespace.onReport((reports) => {
      if (isReported || !reports.some((report) => report.type === 'carrier' && report.link === link.id)) return;
      isReported = true;
      context.onEvent({ type: 'notice', node: node.name, message, inconclusive: true });
    });
  }
  return chosen.side;
}

/** Ranks an end by how much its shutdown differs from a carrier loss. */
function getCost({ node, saved, reroutedPrefix }: Candidate, stoppedNodes: readonly string[]): number {
  const { vendor } = node.topology;
  // A boot brings the interface up.
  const stopCost = stoppedNodes.includes(node.name) ? 10 : 0;
  // A guest does not see the interface of its container.
  if (vendor === 'vm') return stopCost;
  // A vendor's system may bring its port up again.
  if (vendor === 'container') return stopCost + 20;
  if (reroutedPrefix !== undefined) return 40;
  const objectCount = saved.addresses.length + saved.routes.length;
  return stopCost + 1 + objectCount / (objectCount + 1);
}

function readCandidate(side: 'a' | 'b', node: StartedNode, name: string, topology: Topology): Candidate {
  return withNodeNetlink(node, (socket) => {
    const { index } = requireInterface(socket, name, node.name);
    const saved = saveInterface(socket, index);
    const affected = [index, ...(saved.stacked ?? []).map((each) => each.index)];
    const management = classifyInterfaces(socket, node.name, topology).management.map((each) => each.index);
    const keptRoutes = saved.routes
      .map((body) => parseRoute(Buffer.from(body, 'base64')))
      .filter((route) => route.nextHopId === 0 && route.hops.some((hop) => affected.includes(hop.interfaceIndex)))
      .filter(({ prefix }) => !ignoresLinkdownRoutes(prefix, name));
    const routes = keptRoutes.length === 0 ? [] : listRoutes(socket);
    const reroutedPrefix = keptRoutes.find((route) => hasFallback(route, routes, [...affected, ...management]))?.prefix;
    const isUp = listLinks(socket).some((link) => link.index === index && link.adminUp);
    return { side, node, interface: name, index, isUp, saved, reroutedPrefix };
  });
}

/** Call it in the node's network namespace. */
function ignoresLinkdownRoutes(prefix: string, device: string): boolean {
  const directory = `/proc/sys/net/${getIpFamily(toHostAddress(prefix))}/conf`;
  return ['all', device].some(
    (scope) => Number(readFileSync(`${directory}/${scope}/ignore_routes_with_linkdown`, 'utf8')) > 0,
  );
}

/** Returns whether packets would leave through an interface other than `excluded` if the route were gone. */
function hasFallback(route: RouteMessage, routes: readonly RouteMessage[], excluded: readonly number[]): boolean {
  const position = routes.findIndex(({ key }) => key === route.key);
  return routes.some(
    ({ table, prefix, hops, isForOwnAddress }, i) =>
      table === route.table &&
      !isForOwnAddress &&
      // The kernel lists the routes to one prefix in the order of their metrics.
      (prefix === route.prefix ? i >= position : getPrefixLength(prefix) < getPrefixLength(route.prefix)) &&
      isInPrefix(toHostAddress(route.prefix), prefix) &&
      hops.some(({ interfaceIndex }) => !excluded.includes(interfaceIndex)),
  );
}

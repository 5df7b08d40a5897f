import { errorMessage } from '../errors/chaos-error.ts';
import { listLinks } from '../linux/rtnetlink/link.ts';
import { isPoweredOff, type StartedLab } from '../lab/lab.ts';
import { isStaticProtocol } from '../undo/network-state/messages.ts';
import { getNeighborInterfaceIndex, listProxyNeighbors } from '../undo/network-state/neighbors.ts';
import { isStaticNextHop, listNextHops, findNextHopsOn, type NextHopObject } from '../undo/network-state/next-hops.ts';
import { restoreNetwork } from '../undo/network-state/restore.ts';
import { listRoutes, type RouteMessage } from '../undo/network-state/route-message.ts';
import { saveRoutes } from '../undo/network-state/save.ts';
import { withNodeNetlink } from '../undo/network.ts';
import type { SavedNetwork } from '../undo/undo-action.ts';
import type { LinkNamespaceReport } from '../wire/link-namespace.ts';

interface NodeNetworkSnapshot {
  nextHops: readonly NextHopObject[];
  readonly routes: readonly RouteMessage[];
  proxyNeighbors: readonly Buffer[];
  /** The configuration that the kernel has deleted, by the index of the interface that lost carrier. */
  readonly deletedConfig: Map<number, SavedNetwork>;
}

/**
 * Restores the static configuration that the kernel deletes when an interface loses carrier: next-hop objects, the routes
 * that use them, and proxy ARP and NDP entries. This also happens in nodes that a fault does not name, such as the
 * neighbors of a stopped node. The kernel sends no notification, so the configuration is recorded in advance.
 */
export class CarrierLossRestorer {
  readonly #lab: StartedLab;
  readonly #snapshots = new Map<string, NodeNetworkSnapshot>();
  readonly #failures: string[] = [];
  #restoring: Promise<unknown> = Promise.resolve();

  constructor(lab: StartedLab) {
    this.#lab = lab;
    for (const { name } of lab.topology.nodes) this.takeSnapshot(name);
  }

  /**
   * Takes a snapshot of a node's configuration. Call it after anything that may have changed the configuration.
   * Interfaces that are administratively down are normally not restored, because a user's command shut them down. Pass
   * `isLinkFault` if a fault shut them down instead.
   */
  takeSnapshot(name: string, isLinkFault = false): void {
    const node = this.#lab.node(name);
    if (isPoweredOff(node)) return;
    const snapshot = this.#snapshots.get(name);
    const deletedConfig = snapshot?.deletedConfig ?? new Map<number, SavedNetwork>();
    withNodeNetlink(node, (socket) => {
      if (snapshot !== undefined && snapshot.nextHops.length + snapshot.proxyNeighbors.length > 0) {
        // The report of a carrier loss may not have arrived yet.
        for (const link of listLinks(socket)) {
          if ((link.adminUp || isLinkFault) && !link.carrier) recordCarrierLoss(snapshot, link.index);
        }
      }
      const nextHops = listNextHops(socket)
        .filter(isStaticNextHop)
        .map((nextHop) => withLostMembers(nextHop, snapshot));
      const allRoutes = nextHops.length === 0 ? [] : listRoutes(socket);
      const routes = allRoutes.filter((route) => route.nextHopId !== 0 && isStaticProtocol(route.protocol));
      this.#snapshots.set(name, { nextHops, routes, proxyNeighbors: listProxyNeighbors(socket), deletedConfig });
    });
  }

  onReport(report: LinkNamespaceReport): void {
    if (report.type !== 'link') return;
    const { node: name, ifindex, gone, adminUp, carrier } = report;
    const snapshot = this.#snapshots.get(name);
    if (snapshot === undefined) return;
    const deletedConfig = snapshot.deletedConfig.get(ifindex);
    if (gone || isPoweredOff(this.#lab.node(name))) {
      // A node that reboots runs its setup commands again.
      snapshot.deletedConfig.delete(ifindex);
      snapshot.nextHops = snapshot.nextHops.filter(({ interfaceIndex }) => interfaceIndex !== ifindex);
      snapshot.proxyNeighbors = snapshot.proxyNeighbors.filter((body) => getNeighborInterfaceIndex(body) !== ifindex);
    } else if (carrier && deletedConfig !== undefined) {
      snapshot.deletedConfig.delete(ifindex);
      this.#restore(name, ifindex, report.interface, deletedConfig);
    } else if (adminUp && !carrier) recordCarrierLoss(snapshot, ifindex);
  }

  /** Waits for restorations in progress, and returns those that have failed. */
  async failures(): Promise<readonly string[]> {
    await this.#restoring;
    return this.#failures;
  }

  #restore(name: string, index: number, device: string, saved: SavedNetwork): void {
    const node = this.#lab.node(name);
    const restored = restoreNetwork(node, saved)
      .then(() => this.takeSnapshot(name))
      .catch((error: unknown) => {
        // If the link has lost carrier again, this is not a failure. The configuration is restored when carrier
        // returns.
        if (isPoweredOff(node) || this.#snapshots.get(name)?.deletedConfig.has(index) === true) return;
        this.#failures.push(`${name}:${device}: ${errorMessage(error)}`);
      });
    this.#restoring = Promise.all([this.#restoring, restored]);
  }
}

function recordCarrierLoss(snapshot: NodeNetworkSnapshot, index: number): void {
  const nextHops = findNextHopsOn(snapshot.nextHops, new Set([index]));
  const proxies = snapshot.proxyNeighbors.filter((body) => getNeighborInterfaceIndex(body) === index);
  if (nextHops.length + proxies.length === 0 || snapshot.deletedConfig.has(index)) return;
  const routes = snapshot.routes.filter((route) => nextHops.some(({ id }) => id === route.nextHopId));
  snapshot.deletedConfig.set(index, {
    ...saveRoutes(routes, nextHops),
    neighbors: proxies.map((body) => body.toString('base64')),
  });
}

/**
 * Returns the earlier snapshot of a next-hop group while some of its members are missing. The earlier snapshot has the
 * full member list in the original order.
 */
function withLostMembers(nextHop: NextHopObject, snapshot: NodeNetworkSnapshot | undefined): NextHopObject {
  if (snapshot === undefined || snapshot.deletedConfig.size === 0) return nextHop;
  const earlier = snapshot.nextHops.find(({ id }) => id === nextHop.id);
  return earlier !== undefined && earlier.members.size > nextHop.members.size ? earlier : nextHop;
}

import { isJsonEqual } from '../../../base/collections/is-json-equal.ts';
import { minOf } from '../../../base/collections/lists.ts';
import { SystemCallError } from '../../../base/linux/syscall/libc.ts';
import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import type { NetlinkMessage } from '../../../base/linux/netlink/message.ts';
import { IPSEC_FILTER } from '../../../base/linux/netlink/packet-filters.ts';
import { NetlinkError, withNetlink, type NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import {
  partsChangedBy,
  readNetworkSettings,
  type NetworkPart,
} from '../../../base/linux/rtnetlink/network-settings.ts';
import { readDevices } from '../../../base/linux/rtnetlink/device.ts';
import { linkBarrierRequest } from '../../../base/linux/rtnetlink/link.ts';
import {
  decodeRoute,
  hasRouteExceptions,
  LIFETIME_TICK_NS,
  readRoutes,
  type KernelRoute,
} from '../../../base/linux/rtnetlink/route.ts';
import { readRoutingRules } from '../../../base/linux/rtnetlink/rule.ts';
import type { NodeNetwork, RoutingRule } from '../../../base/net/node-network.ts';
import { ROUTE_TABLE, type RoutesReport } from '../../../base/net/route.ts';
import { NODE_RULES } from '../rules/rule-location.ts';
import type { WatchedNode } from './watched-nodes.ts';
import { RouteMirror } from './route-mirror.ts';
import { SettingsChangeDetector } from './settings-change-detector.ts';

const ALL_PARTS: readonly NetworkPart[] = ['routes', 'devices', 'settings'];
const POLLED_PARTS: readonly NetworkPart[] = ['devices', 'settings'];
/** A router advertisement changes a lifetime without an event, so routes with a lifetime are polled. */
const LIFETIME_POLL_NS = 1e9;
/** The poll interval around the moment of expiry. */
const EXPIRY_POLL_NS = 2e6;

/**
 * The kernel does not announce ICMP redirects or changes to legacy iptables and some sysctls. The nodes are therefore
 * polled in turn, on average one per interval.
 */
const SETTINGS_POLL_NS = 250e6;
/** Several nodes share a wake-up. Their number divides the number of nodes, so that each is polled at a fixed period. */
const NODES_PER_POLL = [4, 3, 2];

interface NodeRoutingState {
  readonly mirror: RouteMirror;
  /** The parts that must be reread, because events do not describe their current state. */
  readonly staleParts: Set<NetworkPart>;
  network: NodeNetwork | undefined;
  state: RoutesReport['state'] | undefined;
  /**
   * The kernel reports a lifetime of 0 both for a permanent route and for a route in its last clock tick. Until this
   * time, a route may be in that tick.
   */
  expiringUntilNs: number;
  hasRedirects: boolean;
  hasEverHadRedirects: boolean;
}

/**
 * Tracks the routing tables and network configuration of every node. The kernel removes IPv4 routes without an event
 * when their link, address or next hop disappears. Instead of imitating that logic, the monitor rereads the tables
 * after such an event.
 */
export class RouteMonitor {
  /** When the reports must be collected again, even without an event. */
  dueNs: number = Infinity;
  readonly #now: () => number;
  readonly #nodes = new Map<WatchedNode, NodeRoutingState>();
  readonly #changedNodes = new Set<WatchedNode>();
  readonly #pollAtNs = new Map<WatchedNode, number>();
  readonly #changeDetector = new SettingsChangeDetector();

  #settingsDueNs = Infinity;
  #settingsPolls = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  startPollingSettings(): void {
    if (this.#settingsDueNs === Infinity) this.#settingsDueNs = this.#now() + SETTINGS_POLL_NS;
  }

  markStale(node: WatchedNode, parts: readonly NetworkPart[] = ALL_PARTS): void {
    // An announced change can have unannounced effects, so the next poll must read everything.
    if (parts.some((part) => POLLED_PARTS.includes(part))) this.releaseNode(node);
    for (const part of parts) this.#markChanged(node).staleParts.add(part);
  }

  /** Closes the files that keep the node's namespace alive. */
  releaseNode(node: WatchedNode): void {
    this.#changeDetector.forget(node);
  }

  close(): void {
    this.#changeDetector.close();
  }

  handleMessage(node: WatchedNode, message: NetlinkMessage): void {
    this.markStale(node, partsChangedBy(message.type));
    const route = decodeRoute(message);
    if (route === undefined) return;
    const { staleParts, mirror } = this.#markChanged(node);
    if (!staleParts.has('routes') && !mirror.apply(route, message)) staleParts.add('routes');
  }

  /** Yields the changes since the last call. */
  *takeReports(tNs: number): Generator<RoutesReport> {
    for (const [node, atNs] of this.#pollAtNs) if (atNs <= tNs) this.markStale(node, ['routes']);
    if (this.#settingsDueNs <= tNs) this.#pollSettings(tNs);
    for (const node of [...this.#changedNodes]) {
      const routing = this.#markChanged(node);
      const before = routing.network;
      const state = routing.staleParts.size > 0 ? this.#rereadStaleParts(node, routing) : 'read';
      const changes = routing.mirror.takeChanges();
      const isSame = routing.network === before || isJsonEqual(routing.network, before);
      const network = isSame ? undefined : routing.network;
      if (changes.length > 0 || network !== undefined || state !== routing.state) {
        yield { tNs, node: node.name, state, changes, ...(network && { network }) };
      }
      routing.state = state;
    }
    this.#changedNodes.clear();
    this.dueNs = Math.min(this.#settingsDueNs, minOf(this.#pollAtNs.values()));
  }

  #pollSettings(tNs: number): void {
    const nodes = [...this.#nodes.keys()];
    const count = NODES_PER_POLL.find((each) => nodes.length % each === 0) ?? 1;
    this.#settingsDueNs = tNs + count * SETTINGS_POLL_NS;
    for (let k = 0; k < count; k++) this.#pollNode(nodes[this.#settingsPolls++ % nodes.length]);
  }

  #pollNode(node: WatchedNode | undefined): void {
    if (node === undefined) return;
    if (needsFullPoll(this.#nodes.get(node))) this.releaseNode(node);
    else if (!this.#changeDetector.mayHaveChanged(node)) return;
    for (const part of POLLED_PARTS) this.#markChanged(node).staleParts.add(part);
  }

  #markChanged(node: WatchedNode): NodeRoutingState {
    this.#changedNodes.add(node);
    return this.#nodes.getOrInsertComputed(node, () => ({
      mirror: new RouteMirror(),
      staleParts: new Set(ALL_PARTS),
      network: undefined,
      state: undefined,
      expiringUntilNs: -Infinity,
      hasRedirects: false,
      hasEverHadRedirects: false,
    }));
  }

  #rereadStaleParts(node: WatchedNode, routing: NodeRoutingState): RoutesReport['state'] {
    const readStale = (socket: NetlinkSocket): NodeNetwork => {
      // The kernel announces that a link is down before it removes the routes over it.
      socket.request([linkBarrierRequest()]);
      if (routing.staleParts.has('settings') && (routing.hasRedirects || hasRouteExceptions(socket)))
        routing.staleParts.add('routes');
      const cached = (part: NetworkPart): NodeNetwork | undefined =>
        routing.staleParts.has(part) ? undefined : routing.network;
      return {
        rules: cached('routes')?.rules ?? this.#readTables(socket, node, routing),
        devices: cached('devices')?.devices ?? readDevices(socket),
        settings: cached('settings')?.settings ?? readNetworkSettings(socket, NODE_RULES.table),
      };
    };
    try {
      routing.network = inNetns(node.netnsFd, () => withNetlink(readStale));
      routing.staleParts.clear();
      return 'read';
    } catch (error) {
      this.#pollAtNs.delete(node);
      // The node is stopping or restarting.
      if (error instanceof SystemCallError || error instanceof NetlinkError) return 'unreadable';
      throw error;
    }
  }

  #readTables(socket: NetlinkSocket, node: WatchedNode, routing: NodeRoutingState): readonly RoutingRule[] {
    const [routes, rules] = [readRoutes(socket), readRoutingRules(socket)];
    routing.mirror.replaceAll([...routes, ...rules.flatMap(ruleToRoutes)]);
    routing.hasRedirects = routes.some(({ isRedirect }) => isRedirect);
    routing.hasEverHadRedirects ||= routing.hasRedirects;
    const nowNs = this.#now();
    const shortestNs = routes.reduce(
      (min, { lifetimeNs }) => (lifetimeNs > 0 ? Math.min(min, lifetimeNs) : min),
      Infinity,
    );
    if (shortestNs <= 3 * LIFETIME_TICK_NS) routing.expiringUntilNs = nowNs + shortestNs + 3 * LIFETIME_TICK_NS;
    // An advertisement can also renew a route that has expired but is still listed.
    const hasLifetimes = routes.some(({ lifetimeNs }) => lifetimeNs !== 0);
    const waitNs = Math.min(LIFETIME_POLL_NS, shortestNs - 2 * LIFETIME_TICK_NS);
    if (nowNs < routing.expiringUntilNs) this.#pollAtNs.set(node, nowNs + EXPIRY_POLL_NS);
    else if (hasLifetimes) this.#pollAtNs.set(node, nowNs + waitNs);
    else this.#pollAtNs.delete(node);
    return rules;
  }
}

/** The change detector does not see an IPsec policy or a redirect expire, or a path MTU update renew a redirect. */
function needsFullPoll(routing: NodeRoutingState | undefined): boolean {
  if (routing?.state !== 'read' || routing.hasEverHadRedirects) return true;
  return Object.values(routing.network?.settings.filters ?? {}).includes(IPSEC_FILTER);
}

/**
 * Represents a routing rule for a prefix as a route, because the rule affects that prefix like a more specific route.
 */
function ruleToRoutes({ prefix, action, unsupported }: RoutingRule): readonly KernelRoute[] {
  const denies = action === 'discard' && unsupported === undefined;
  if (!denies && prefix.endsWith('/0')) return [];
  const key = { table: ROUTE_TABLE.RULES, prefix, metric: 0, isConditional: false, lifetimeNs: 0 };
  return [{ ...key, action: denies ? 'deny' : 'other', hops: [] }];
}

import type { AddressMessage } from '../../../base/linux/rtnetlink/address.ts';
import type { LinkMessage } from '../../../base/linux/rtnetlink/link.ts';
import { EPOLL, type Epoll } from '../../../base/linux/syscall/epoll.ts';
import { NETWORK_GROUPS } from '../../../base/linux/rtnetlink/network-settings.ts';
import type { NetlinkMessage } from '../../../base/linux/netlink/message.ts';
import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { AddressTable, InterfaceTable, type AddressState, type InterfaceChange } from './interfaces.ts';
import { FilterListener } from './filter-listener.ts';
import { RtnetlinkListener, type DumpKind, type RtnetlinkHandler } from './rtnetlink-listener.ts';
import { WatchedNodes } from './watched-nodes.ts';
import type { ReportSink } from '../link-namespace.ts';
import { RouteMonitor } from './route-monitor.ts';

export interface NetworkMonitorContext {
  readonly socket: NetlinkSocket;
  readonly now: () => number;
  readonly report: ReportSink;
  /** Called when an interface in a node or in the link namespace changes. */
  readonly onInterfaceChange: (nsid: number, change: InterfaceChange) => void;
  /** The socket buffer size. The default is enough for the largest lab. */
  readonly bufferBytes?: number;
}

/** Tracks the interfaces, addresses and routes of all nodes, and reports their changes. */
export class NetworkMonitor implements RtnetlinkHandler {
  readonly nodes: WatchedNodes;
  readonly interfaces: InterfaceTable = new InterfaceTable();
  readonly addresses: AddressTable = new AddressTable();
  readonly #context: NetworkMonitorContext;
  readonly #listener: RtnetlinkListener;
  /** When the messages were read from the socket. They have no kernel timestamps. */
  #receivedNs = 0;
  #routeMonitor: RouteMonitor | undefined;
  #filterListener: FilterListener | undefined;

  constructor(context: NetworkMonitorContext) {
    this.#context = context;
    this.nodes = new WatchedNodes(context.socket);
    this.#listener = new RtnetlinkListener(this, context.bufferBytes);
  }

  get fd(): number {
    return this.#listener.fd;
  }

  /** Returns true if the descriptor is one of the monitor's sockets. */
  ownsFd(fd: number): boolean {
    return fd === this.fd || this.#filterListener?.fds.includes(fd) === true;
  }

  /** When to drain even without an event, because the kernel does not announce some changes. */
  get dueNs(): number {
    return this.#routeMonitor?.dueNs ?? Infinity;
  }

  /**
   * Starts watching a node, and calls `done` after its current state has been reported. It always dumps the state. A
   * recreated namespace may reuse the old namespace ID, and no events arrive from a namespace until it has an ID.
   */
  watch(node: string, netnsFd: number, done: () => void): void {
    this.nodes.register(node, netnsFd);
    const nsid = this.nodes.byName(node)?.nsid;
    if (nsid !== undefined) this.#listener.watch(nsid, done);
  }

  /** Like `watch`, but does nothing if the node is already watched. */
  ensureWatched(node: string, netnsFd: number): void {
    const nsid = this.nodes.register(node, netnsFd);
    if (nsid !== undefined) this.#listener.watch(nsid, () => undefined);
  }

  setNodeAlive(name: string, alive: boolean): void {
    this.nodes.setAlive(name, alive);
    const node = this.nodes.byName(name);
    if (node !== undefined) this.#routeMonitor?.releaseNode(node);
  }

  /** Processes all queued events. */
  drain(): void {
    this.#receivedNs = this.#context.now();
    this.#listener.drain();
    for (const node of this.#filterListener?.takeChangedNodes(this.nodes) ?? []) this.#routeMonitor?.markStale(node);
    for (const update of this.#routeMonitor?.takeReports(this.#receivedNs) ?? []) {
      this.#context.report({ type: 'routes', ...update });
    }
  }

  watchRoutes(epoll: Epoll, pollsSettings: boolean): void {
    if (this.#routeMonitor === undefined) {
      this.#routeMonitor = new RouteMonitor(this.#context.now);
      this.#listener.joinGroups(NETWORK_GROUPS);
      this.#filterListener = new FilterListener();
      for (const fd of this.#filterListener.fds) epoll.add(fd, EPOLL.IN);
    }
    if (pollsSettings) this.#routeMonitor.startPollingSettings();
    for (const node of this.nodes.all()) this.#routeMonitor.markStale(node);
    this.drain();
  }

  onMessage(nsid: number, message: NetlinkMessage): void {
    const node = this.nodes.byNsid(nsid);
    if (node !== undefined) this.#routeMonitor?.handleMessage(node, message);
  }

  close(): void {
    this.#listener.close();
    this.#filterListener?.close();
    this.#routeMonitor?.close();
  }

  onLink(nsid: number, message: LinkMessage): void {
    const change = this.interfaces.apply(nsid, message);
    if (change !== undefined) this.#reportInterface(nsid, change);
  }

  onDumpStart(nsid: number, kind: DumpKind): void {
    // A dump follows a new namespace or lost events.
    const node = this.nodes.byNsid(nsid);
    if (node !== undefined) this.#routeMonitor?.markStale(node);
    if (kind === 'links') this.interfaces.startDump(nsid);
    else this.addresses.startDump(nsid);
  }

  onDumpEnd(nsid: number, kind: DumpKind): void {
    if (kind === 'links') {
      for (const before of this.interfaces.endDump(nsid)) this.#reportInterface(nsid, { before, after: undefined });
    } else {
      for (const state of this.addresses.endDump(nsid)) this.#reportAddress(nsid, state, false);
    }
  }

  onAddress(nsid: number, message: AddressMessage): void {
    if (this.nodes.byNsid(nsid) === undefined) return;
    const name = this.interfaces.get(nsid, message.index)?.name ?? `if${message.index}`;
    const state = this.addresses.apply(nsid, message, name);
    if (state !== undefined) this.#reportAddress(nsid, state, message.present);
  }

  #reportAddress(nsid: number, state: AddressState, present: boolean): void {
    const node = this.nodes.byNsid(nsid)?.name;
    if (node === undefined) return;
    this.#context.report({ type: 'address', tNs: this.#receivedNs, node, ...state, present });
  }

  onOverflow(): void {
    const { now, report } = this.#context;
    report({ type: 'gap', source: 'netlink', lost: 1, sinceNs: this.#receivedNs, tNs: now() });
  }

  #reportInterface(nsid: number, change: InterfaceChange): void {
    this.#context.onInterfaceChange(nsid, change);
    const node = this.nodes.byNsid(nsid);
    if (node === undefined) return;
    this.#context.report(this.interfaces.toReport(this.#receivedNs, node.name, nsid, change));
  }
}

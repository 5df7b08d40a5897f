import { minOf } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { CachedListing } from '../../../base/linux/fs/cached-listing.ts';
import { readNodeClock } from '../../../base/linux/process/node-clock.ts';
import { skewFilePath } from '../../../model/service/skew-file.ts';
import { monotonicNs, TimestampConverter } from '../../../base/linux/syscall/clock.ts';
import type { StartedLab, StartedNode } from '../../../lab/drivers/lab.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import type { RunEventBody } from '../../../model/events/events.ts';
import { frrBfdDialect } from '../bfd/frr-bfd.ts';
import { frrBgpDialect } from '../bgp/frr-bgp.ts';
import { frrIsisDialect } from '../isis/frr-isis.ts';
import type { LinkObservation, AddressObservation, SetSignal } from '../observations.ts';
import { ROUTING_RESOLUTION_NS } from '../time-resolution.ts';
import { frrOspf6Dialect, frrOspfDialect } from '../ospf/frr-ospf.ts';
import { DEFAULT_POLL_NS } from '../parameters.ts';
import { UnknownReasons, type ReportUnknown } from '../unknown-reasons.ts';
import type { Watch, WatchContext } from '../watch.ts';
import { AbsentProtocolDetector } from './absent-protocol.ts';
import { BirdMonitor } from './bird/bird-monitor-runtime.ts';
import type { DaemonMonitorContext } from './monitor-context-runtime.ts';
import type { DaemonResponse } from './daemon-session.ts';
import { FrrMonitor } from './frr/frr-monitor-runtime.ts';
import type { NeighborRow } from './dialect.ts';
import { findProtocolSpeaker, type FrrDialect } from './frr/frr-dialect.ts';
import { getVtyDirectory } from './frr/frr-vty-runtime.ts';
import { zebraDialect } from './frr/frr-zebra.ts';
import { listListeningSockets } from './listening-sockets-runtime.ts';
import type { ResponseReducer } from './polling-runtime.ts';
import { QueryWatch } from './query-watch.ts';
import { runsBird } from './router-nodes.ts';
import { SilenceFiller } from './silence-filler.ts';
import { toNodePath } from '../../../base/linux/fs/node-path.ts';
import type { RoutingProtocol } from '../../../model/events/routing-protocols.ts';
import type { Topology } from '../../../model/topology/topology.ts';

interface NeighborTableReducer<Row> extends ResponseReducer<readonly Row[]> {
  /** Called before a table if changes may have been missed since the node's last one. */
  onGap?(node: string): void;
  /** Called for a node that runs the protocol but is not observed. */
  onUnobserved(node: string, tNs: number): void;
  onLink(report: LinkObservation): void;
  onAddress(report: AddressObservation): void;
  /** Called when the lab is ready. */
  resetFlaps?(tNs: number): void;
  /** Returns readable reasons why not all neighbors are up. */
  describeMissing(): readonly string[];
  explainAbsence(path: string): string | undefined;
}

/** An observer's request for the neighbor tables of one routing protocol. */
export interface RouterSubscription<Row extends NeighborRow, Params, Reducer> {
  readonly nodes: readonly string[];
  /** The observer's parameters. If they do not list `nodes`, every router in the lab should be observed. */
  readonly params: Params & { readonly nodes?: readonly string[] | undefined; readonly poll: number };
  readonly dialect: FrrDialect<Row>;
  /** Receives the whole table at each change, with the daemon's timestamp as `sinceNs`, and again at each poll. */
  readonly Reducer: new (id: string, params: Params, lab: Topology, set: SetSignal, report: ReportUnknown) => Reducer;
  /** Set if a signal can change without a log line, as the number of prefixes does. */
  readonly hasPolledSignals?: true;
}

/**
 * Emits the `routing-step` and `routing-timers` events for these nodes. Each event is emitted once, even if several
 * observers call this.
 */
export function monitorRouters(nodes: readonly string[], context: WatchContext): Watch {
  const client = getClient(context);
  for (const node of nodes) client.monitor(node);
  return { stop: () => Promise.resolve(client.stop()) };
}

/**
 * Monitors these nodes, and feeds the neighbor table of one FRR daemon to a reducer. For BIRD, it uses the table of the
 * same protocol. The reducer also receives the link and address reports.
 */
export function subscribeToRouters<Row extends NeighborRow, Params, Reducer extends NeighborTableReducer<Row>>(
  { nodes, params, dialect, Reducer, hasPolledSignals }: RouterSubscription<Row, Params, Reducer>,
  context: WatchContext,
): Watch & { readonly reducer: Reducer; readonly unknownReasons: UnknownReasons } {
  const unknownReasons = new UnknownReasons(context);
  const silences = new SilenceFiller(context.set);
  const reducer = new Reducer(context.id, params, context.lab.topology, silences.set, unknownReasons.report);
  const listener: RouterTableListener = {
    protocol: dialect.protocol,
    pollNs: params.poll,
    reducer,
    silences,
    nodesInGap: new Set(),
    reportUnknown: unknownReasons.report,
    context,
    absence: new AbsentProtocolDetector(),
    lacksLog: false,
  };
  if (reducer.resetFlaps !== undefined) context.beforeTimeline(() => reducer.resetFlaps?.(context.linkNamespace.now()));
  if (params.nodes === undefined) context.beforeTimeline(() => reportUnobservedRouters(nodes, dialect, listener));
  for (const node of nodes) getClient(context).subscribe(node, dialect.daemon, listener);
  if (nodes.some((node) => runsBird(context.lab.node(node).topology))) {
    context.limitResolution(BIRD_RESOLUTION_NS);
  }
  const monitor = monitorRouters(nodes, context);
  return {
    reducer,
    unknownReasons,
    intervalNs: params.poll,
    seesEveryChange: () => hasPolledSignals !== true && !listener.lacksLog,
    poll: () => getClient(context).pollNow(),
    async stop() {
      await monitor.stop();
      const message = listener.absence.getNotice(context.id, dialect.protocol);
      if (message !== undefined) context.emit(context.linkNamespace.now(), { type: 'notice', message });
    },
    onReport(report) {
      if (report.type === 'address') reducer.onAddress(report);
      else if (report.type === 'link') reducer.onLink(report);
    },
    explain: () => [...unknownReasons.all, ...reducer.describeMissing()],
    explainAbsence: (path) => reducer.explainAbsence(path),
  };
}

/**
 * Reports routers that are not observed. The lab file does not show every router, because a pulled image can include
 * daemons and their configuration.
 */
function reportUnobservedRouters(nodes: readonly string[], dialect: FrrDialect, listener: RouterTableListener): void {
  const { lab, linkNamespace } = listener.context;
  for (const { name, vendor } of lab.topology.nodes) {
    // The plan has already accounted for vendor nodes.
    if (nodes.includes(name) || vendor !== undefined) continue;
    const speaker = findProtocolSpeaker(listListeningSockets(lab.node(name)), dialect);
    if (speaker === undefined) continue;
    listener.reducer.onUnobserved(name, linkNamespace.now());
    listener.reportUnknown(
      `unwatched ${name}`,
      `${name} runs ${speaker} but is not observed. Bind its configuration, or list the other routers in \`nodes\``,
    );
  }
}

const DIALECTS: Readonly<Record<RoutingProtocol, FrrDialect>> = {
  zebra: zebraDialect,
  ospf: frrOspfDialect,
  ospf6: frrOspf6Dialect,
  isis: frrIsisDialect,
  bgp: frrBgpDialect,
  bfd: frrBfdDialect,
};
/** BIRD is one daemon for all protocols. */
const BIRD_DAEMON = 'bird';
/** BIRD's messages are timestamped on arrival, after both BIRD and the engine have been scheduled. */
const BIRD_RESOLUTION_NS = 20e6;
/**
 * Tables from different daemons arrive out of order. They are buffered for this long, and then delivered in timestamp
 * order.
 */
const REORDER_BUFFER_NS = 2 * ROUTING_RESOLUTION_NS;
/** The maximum time that a frozen daemon can delay the start of the timeline. */
const START_TIMEOUT_MS = 5000;

interface RouterTableListener {
  readonly protocol: RoutingProtocol;
  readonly pollNs: number;
  readonly reducer: NeighborTableReducer<NeighborRow>;
  readonly silences: SilenceFiller;
  readonly nodesInGap: Set<string>;
  readonly reportUnknown: ReportUnknown;
  readonly context: WatchContext;
  readonly absence: AbsentProtocolDetector;
  /** True once a daemon without a usable log has responded. */
  lacksLog: boolean;
}

interface MonitoredDaemon {
  readonly node: string;
  readonly daemon: FrrMonitor | BirdMonitor;
  readonly listeners: RouterTableListener[];
  readonly noLogReasons: Map<RoutingProtocol, string>;
}

type PendingResponse = readonly [MonitoredDaemon['daemon'], Promise<void>];

interface NeighborTableUpdate {
  readonly source: MonitoredDaemon;
  readonly protocol: RoutingProtocol;
  readonly table: DaemonResponse<readonly NeighborRow[]>;
  readonly sinceNs: number;
  readonly isGap: boolean;
  readonly isUnchanged: boolean;
}

const clients = new WeakMap<StartedLab, RouterClient>();

function getClient(context: WatchContext): RouterClient {
  const client = clients.get(context.lab) ?? new RouterClient(context);
  clients.set(context.lab, client);
  return client;
}

/**
 * Monitors the routing daemons of a run. All routing observers share one instance. It always monitors every daemon of a
 * node, so a second observer adds no load.
 */
class RouterClient {
  readonly #context: WatchContext;
  readonly #timestampConverter: TimestampConverter;
  /** The monitored daemons, by node and then by daemon name. */
  readonly #monitored = new Map<string, ReadonlyMap<string, MonitoredDaemon>>();
  readonly #vtyListings = new Map<string, CachedListing>();
  readonly #periodsNs = new Set<number>();
  readonly #bufferedUpdates: NeighborTableUpdate[] = [];
  #timer: NodeJS.Timeout | undefined;
  #extraPoll: { readonly sinceNs: number; readonly done: Promise<void> } | undefined;
  #isStopped = false;

  constructor(context: WatchContext) {
    this.#context = context;
    // Measures the offset between the monotonic clock and lab time. The smallest sample is the best, because a delay
    // between the two clock readings can only increase it.
    const clockOffsetsNs = Array.from({ length: 4 }, () => -context.linkNamespace.now() + monotonicNs());
    this.#timestampConverter = new TimestampConverter(minOf(clockOffsetsNs));
    this.#pollEvery(DEFAULT_POLL_NS);
    context.beforeTimeline(() => this.#startStepReporting());
    context.onLabEvent((event) => {
      if (event.type !== 'service-started' || this.#isStopped) return;
      this.#monitored.get(event.node)?.get(event.service)?.daemon.onStarted();
    });
  }

  monitor(name: string): void {
    if (this.#monitored.has(name)) return;
    const node = this.#context.lab.node(name);
    const daemons = runsBird(node.topology)
      ? [[BIRD_DAEMON, this.#createMonitor(node, BIRD_DAEMON)] as const]
      : Object.values(DIALECTS).map((each) => [each.daemon, this.#createMonitor(node, each)] as const);
    this.#monitored.set(name, new Map(daemons));
  }

  subscribe(node: string, daemon: string, listener: RouterTableListener): void {
    this.monitor(node);
    const daemons = this.#monitored.get(node);
    const monitored = (daemons?.get(daemon) ?? daemons?.get(BIRD_DAEMON))!;
    monitored.listeners.push(listener);
    monitored.daemon.queries.pollNs = minOf(monitored.listeners.map(({ pollNs }) => pollNs));
    this.#pollEvery(listener.pollNs);
  }

  /** Polls every daemon, and resolves when the tables have been delivered. All observers share the poll. */
  pollNow(): Promise<void> {
    const { linkNamespace } = this.#context;
    const sinceNs = linkNamespace.now();
    if (this.#extraPoll?.sinceNs !== sinceNs) {
      const responses = this.#poll(() => true).map(([daemon, response]) => daemon.queries.waitFor(response));
      const done = Promise.all(responses).then(() => this.#deliver(linkNamespace.now()));
      this.#extraPoll = { sinceNs, done };
    }
    return this.#extraPoll.done;
  }

  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    for (const daemon of this.#daemons) daemon.stop();
    clearTimeout(this.#timer);
    this.#deliver(Infinity);
  }

  get #daemons(): readonly MonitoredDaemon['daemon'][] {
    return [...this.#monitored.values()].flatMap((nodeDaemons) =>
      [...nodeDaemons.values()].map(({ daemon }) => daemon),
    );
  }

  #createMonitor(node: StartedNode, dialect: FrrDialect | typeof BIRD_DAEMON): MonitoredDaemon {
    const { linkNamespace, lab } = this.#context;
    const service = dialect === BIRD_DAEMON ? BIRD_DAEMON : dialect.daemon;
    const emit = (event: RunEventBody): void => this.#context.emit(linkNamespace.now(), event);
    const context: DaemonMonitorContext = {
      timestampConverter: this.#timestampConverter,
      canEnableDebugLogging: lab.topology.attached === undefined,
      now: () => linkNamespace.now(),
      watchQueries: (onSilent) =>
        new QueryWatch(node.name, DEFAULT_POLL_NS, this.#context, {
          onPause: () => void this.#poll((each) => each === monitored && each.listeners.length > 0),
          // The log or the signals' resolution covers the time up to the unanswered query.
          onSilent: (_sinceNs, silentNs) => onSilent(silentNs),
        }),
      isClockSkewed: () =>
        readNodeClock(node.initPid)?.wasChanged ?? toNodePath(node.initPid, skewFilePath(service)).exists(),
      emitStep: (protocol, step) => emit({ type: 'routing-step', node: node.name, protocol, ...step }),
      emitTimers: (protocol, timers) => emit({ type: 'routing-timers', node: node.name, protocol, timers }),
      createTableListener: (protocol) => ({
        onTable: (table, sinceNs, isGap, isUnchanged) => {
          if (monitored.listeners.length === 0) return;
          this.#bufferedUpdates.push({ source: monitored, protocol, table, sinceNs, isGap, isUnchanged });
          this.#scheduleDelivery();
        },
        onUnloggedChange: () => {
          for (const each of this.#monitored.get(node.name)?.values() ?? []) {
            each.daemon.reapplyDebugSettings();
          }
        },
        onUnsupported: (reason) => {
          for (const listener of monitored.listeners.filter((each) => each.protocol === protocol)) {
            listener.reportUnknown(`table of ${node.name}`, reason && `${node.name} ${reason}`);
          }
        },
      }),
      onLogUnavailable: (protocol, reason) => {
        monitored.noLogReasons.set(protocol, reason);
      },
    };
    const daemon = dialect === BIRD_DAEMON ? new BirdMonitor(node, context) : new FrrMonitor(node, dialect, context);
    const monitored: MonitoredDaemon = { node: node.name, daemon, listeners: [], noLogReasons: new Map() };
    return monitored;
  }

  #pollEvery(periodNs: number): void {
    if (this.#periodsNs.has(periodNs)) return;
    this.#periodsNs.add(periodNs);
    const poll = (): void => {
      this.#timestampConverter.synchronize();
      this.#poll(({ daemon }) => daemon.queries.pollNs === periodNs);
    };
    this.#context.every(periodNs, poll, this.#context.linkNamespace.now());
  }

  /** Returns the pending response of each daemon whose table is observed. */
  #poll(isDue: (monitored: MonitoredDaemon) => boolean): readonly PendingResponse[] {
    if (this.#isStopped) return [];
    const responses: PendingResponse[] = [];
    for (const [node, daemons] of this.#monitored) {
      let files: readonly string[] | undefined;
      const listVtyFiles = (): readonly string[] => (files ??= this.#listVtyFiles(node));
      const listListeningPaths = (): readonly string[] => listListeningSockets(this.#context.lab.node(node));
      for (const monitored of daemons.values()) {
        if (!isDue(monitored)) continue;
        const { daemon, listeners } = monitored;
        const response = daemon.poll({ isObserved: listeners.length > 0, listVtyFiles, listListeningPaths });
        if (listeners.length > 0) responses.push([daemon, response]);
      }
    }
    return responses;
  }

  #listVtyFiles(node: string): readonly string[] {
    const { lab, linkNamespace } = this.#context;
    const listing = getOrCreate(this.#vtyListings, node, () => new CachedListing());
    return listing.list(getVtyDirectory(lab.node(node)), linkNamespace.now());
  }

  async #startStepReporting(): Promise<void> {
    // The lab may be ready before the first poll.
    this.#poll(() => true);
    const started = Promise.all(this.#daemons.map((daemon) => daemon.startStepReporting()));
    const timeout = Promise.withResolvers<void>();
    using _timer = setTimeout(timeout.resolve, START_TIMEOUT_MS);
    await Promise.race([started, timeout.promise]);
  }

  #scheduleDelivery(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#deliver(this.#context.linkNamespace.now() - ROUTING_RESOLUTION_NS);
      if (this.#bufferedUpdates.length > 0) this.#scheduleDelivery();
    }, REORDER_BUFFER_NS / NS_PER_MS);
  }

  #deliver(upToNs: number): void {
    const nowNs = this.#context.linkNamespace.now();
    this.#bufferedUpdates.sort((a, b) => a.sinceNs - b.sinceNs);
    const dueCount = this.#bufferedUpdates.findLastIndex(({ sinceNs }) => sinceNs <= upToNs) + 1;
    for (const update of this.#bufferedUpdates.splice(0, dueCount)) {
      const { source, protocol } = update;
      const noLogReason = source.noLogReasons.get(protocol);
      for (const listener of source.listeners.filter((each) => each.protocol === protocol)) {
        if (noLogReason !== undefined) warnAboutResolution(listener, source.node, noLogReason);
        deliverTable(listener, update, nowNs);
      }
    }
  }
}

function deliverTable(
  { reducer, silences, nodesInGap, absence }: RouterTableListener,
  { source: { node }, table, sinceNs, isGap, isUnchanged }: NeighborTableUpdate,
  nowNs: number,
): void {
  const isKnown = table !== null;
  if (isGap) nodesInGap.add(node);
  else if (isKnown && nodesInGap.delete(node) && !isUnchanged) reducer.onGap?.(node);
  absence.onResponse(table);
  silences.deliver({ node, isKnown, isUnchanged }, () => reducer.onResponse(node, table, nowNs, sinceNs));
}

function warnAboutResolution(listener: RouterTableListener, node: string, reason: string): void {
  if (listener.lacksLog) return;
  listener.lacksLog = true;
  const { context, pollNs } = listener;
  context.limitResolution(pollNs);
  const message = `${context.id}: the time resolution is limited to the \`poll\` interval, because ${reason}`;
  context.emit(context.linkNamespace.now(), { type: 'notice', node, message });
}

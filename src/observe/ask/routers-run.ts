import { existsSync, readdirSync } from 'node:fs';
import { skewFile } from '../../fault/clock-skew/clock-skew.ts';
import { ifThere } from '../../host/absent.ts';
import { monotonicNs, StampConverter } from '../../host/clock.ts';
import type { StartedLab, StartedNode } from '../../lab/lab.ts';
import type { RoutingProtocol } from '../../record/routing-events.ts';
import { bfdd } from '../bfd/frr-bfd.ts';
import { bgpd } from '../bgp/frr-bgp.ts';
import { isisd } from '../isis/frr-isis.ts';
import { ROUTING_RESOLUTION_NS } from '../lateness.ts';
import { ospf6d, ospfd } from '../ospf/frr-ospf.ts';
import { DEFAULT_POLL_NS } from '../parameters.ts';
import type { ReportUnknown } from '../unknown-reasons.ts';
import type { Watch, WatchContext } from '../watch.ts';
import { BirdDaemon } from './bird-daemon-run.ts';
import type { DaemonContext } from './daemon-context-run.ts';
import type { Answer } from './daemon-session.ts';
import { FrrDaemon } from './frr-daemon-run.ts';
import type { NeighborRow } from './dialect.ts';
import type { FrrDialect } from './frr-dialect.ts';
import { vtyDirectory } from './frr-vty-run.ts';
import { zebra } from './frr-zebra.ts';
import { listeningSockets } from './listening-run.ts';
import type { AnswerReducer } from './polling-run.ts';
import { runsBird } from './router-nodes.ts';
import { findSpeaker } from './speakers.ts';

interface TableReducer<Row> extends AnswerReducer<readonly Row[]> {
  /** Changes may be missed until the next table of this node. */
  onGap?(node: string): void;
  /** This node speaks the protocol and is not observed. */
  onUnwatched(node: string, tNs: number): void;
}

export interface RouterListening<Row extends NeighborRow> {
  readonly nodes: readonly string[];
  /** false: `nodes` is meant to be every router of the lab */
  readonly areNamed: boolean;
  readonly dialect: FrrDialect<Row>;
  readonly pollNs: number;
  /** gets the whole table at each change, with the daemon's stamp as `sinceNs`, and again at each poll */
  readonly reducer: TableReducer<Row>;
  readonly reportUnknown: ReportUnknown;
}

/** Has the events `routing-step` and `routing-timers` of these nodes emitted, once however many observers ask. */
export function followRouters(nodes: readonly string[], context: WatchContext): Watch {
  const client = clientOf(context);
  for (const node of nodes) client.follow(node);
  return { stop: () => Promise.resolve(client.stop()) };
}

/** Follows these nodes, and feeds a reducer with the neighbour table of one of their daemons; of BIRD, that of the same protocol. */
export function listenToRouters<Row extends NeighborRow>(
  listening: RouterListening<Row>,
  context: WatchContext,
): Watch {
  const { nodes, dialect } = listening;
  const listener = { ...listening, protocol: dialect.protocol, context, isWarned: false };
  if (!listening.areNamed) context.beforeTimeline(() => findUnwatched(listening, context));
  for (const node of nodes) clientOf(context).listen(node, dialect.daemon, listener);
  if (nodes.some((node) => runsBird(context.lab.node(node).topology))) {
    context.limitResolution(BIRD_RESOLUTION_NS);
  }
  return followRouters(nodes, context);
}

/** The lab file does not show every router: a pulled image can bring its own daemons and configuration. */
function findUnwatched<Row extends NeighborRow>(
  { nodes, dialect, reducer, reportUnknown }: RouterListening<Row>,
  { lab, room }: WatchContext,
): void {
  for (const { name } of lab.topology.nodes) {
    const speaker = nodes.includes(name)
      ? undefined
      : findSpeaker(listeningSockets(lab.node(name)), dialect);
    if (speaker === undefined) continue;
    reducer.onUnwatched(name, room.now());
    reportUnknown(
      `unwatched ${name}`,
      `${name} runs ${speaker} but is not observed. Bind its configuration, or list the other routers in \`nodes\``,
    );
  }
}

const DIALECTS: readonly FrrDialect[] = [zebra, ospfd, ospf6d, isisd, bgpd, bfdd];
/** one daemon for all protocols */
const BIRD = 'bird';
/** Its messages are dated on arrival, when it and the engine have both had the processor. */
const BIRD_RESOLUTION_NS = 20e6;
/** Tables of different daemons arrive out of order. They wait this long, and are handed on in the order of their stamps. */
const REORDER_NS = 2 * ROUTING_RESOLUTION_NS;
/** The timeline waits no longer for a daemon that stands still. */
const START_WITHIN_MS = 5000;

interface Listener {
  readonly protocol: RoutingProtocol;
  readonly pollNs: number;
  readonly reducer: TableReducer<NeighborRow>;
  readonly reportUnknown: ReportUnknown;
  readonly context: WatchContext;
  isWarned: boolean;
}

interface Followed {
  readonly node: string;
  readonly daemon: FrrDaemon | BirdDaemon;
  readonly listeners: Listener[];
  readonly whyUnlogged: Map<RoutingProtocol, string>;
}

interface News {
  readonly of: Followed;
  readonly protocol: RoutingProtocol;
  readonly table: Answer<readonly NeighborRow[]>;
  readonly sinceNs: number;
  readonly isGap: boolean;
}

const clients = new WeakMap<StartedLab, RouterClient>();

function clientOf(context: WatchContext): RouterClient {
  const client = clients.get(context.lab) ?? new RouterClient(context);
  clients.set(context.lab, client);
  return client;
}

/** The one client of a run. It treats all daemons of a node alike whoever listens, so a second observer costs them nothing. */
class RouterClient {
  readonly #context: WatchContext;
  readonly #stamps: StampConverter;
  /** by node and daemon */
  readonly #followed = new Map<string, ReadonlyMap<string, Followed>>();
  readonly #periodsNs = new Set<number>();
  readonly #news: News[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(context: WatchContext) {
    this.#context = context;
    // a delay between the two readings can only add to their difference
    const origins = Array.from({ length: 4 }, () => -context.room.now() + monotonicNs());
    this.#stamps = new StampConverter(Math.min(...origins));
    this.#pollEvery(DEFAULT_POLL_NS);
    context.beforeTimeline(() => this.#startSteps());
    context.onLabEvent((event) => {
      if (event.type !== 'service-started' || this.#isStopped) return;
      this.#followed.get(event.node)?.get(event.service)?.daemon.onStarted();
    });
  }

  follow(name: string): void {
    if (this.#followed.has(name)) return;
    const node = this.#context.lab.node(name);
    const daemons = runsBird(node.topology)
      ? [[BIRD, this.#newDaemon(node, BIRD)] as const]
      : DIALECTS.map((each) => [each.daemon, this.#newDaemon(node, each)] as const);
    this.#followed.set(name, new Map(daemons));
  }

  listen(node: string, daemon: string, listener: Listener): void {
    this.follow(node);
    const daemons = this.#followed.get(node);
    (daemons?.get(daemon) ?? daemons?.get(BIRD))?.listeners.push(listener);
    this.#pollEvery(listener.pollNs);
  }

  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    for (const daemon of this.#daemons) daemon.stop();
    clearTimeout(this.#timer);
    this.#handOn(Infinity);
  }

  get #daemons(): readonly Followed['daemon'][] {
    return [...this.#followed.values()].flatMap((ofNode) =>
      [...ofNode.values()].map(({ daemon }) => daemon),
    );
  }

  #newDaemon(node: StartedNode, dialect: FrrDialect | typeof BIRD): Followed {
    const { room, lab } = this.#context;
    const service = dialect === BIRD ? BIRD : dialect.daemon;
    const context: DaemonContext = {
      stamps: this.#stamps,
      mayDebug: lab.topology.attached === undefined,
      now: () => room.now(),
      isSkewed: () => existsSync(`/proc/${String(node.initPid)}/root${skewFile(service)}`),
      emit: (event) => this.#context.emit(room.now(), event),
      onTable: (protocol, table, sinceNs, isGap) => {
        if (followed.listeners.length === 0) return;
        this.#news.push({ of: followed, protocol, table, sinceNs, isGap });
        this.#handOnLater();
      },
      onUnexplained: () => {
        for (const each of this.#followed.get(node.name)?.values() ?? []) {
          each.daemon.renewDebugs();
        }
      },
      onUnsupported: (protocol, reason) => {
        for (const listener of followed.listeners.filter((each) => each.protocol === protocol)) {
          listener.reportUnknown(`table of ${node.name}`, reason && `${node.name} ${reason}`);
        }
      },
      onUnlogged: (protocol, why) => {
        followed.whyUnlogged.set(protocol, why);
      },
    };
    const daemon =
      dialect === BIRD ? new BirdDaemon(node, context) : new FrrDaemon(node, dialect, context);
    const followed: Followed = { node: node.name, daemon, listeners: [], whyUnlogged: new Map() };
    return followed;
  }

  #pollEvery(periodNs: number): void {
    if (this.#periodsNs.has(periodNs)) return;
    this.#periodsNs.add(periodNs);
    const poll = (): void => {
      this.#stamps.synchronise();
      this.#poll(({ listeners }) => periodOf(listeners) === periodNs);
    };
    this.#context.every(periodNs, poll, this.#context.room.now());
  }

  #poll(isDue: (followed: Followed) => boolean): void {
    if (this.#isStopped) return;
    for (const [node, daemons] of this.#followed) {
      let files: readonly string[] | undefined;
      const vtyFiles = (): readonly string[] =>
        (files ??= ifThere([], () => readdirSync(vtyDirectory(this.#context.lab.node(node)))));
      for (const followed of daemons.values()) {
        if (!isDue(followed)) continue;
        // only an observer of the daemon's table needs to know who else speaks its protocol
        const listening = (): readonly string[] =>
          followed.listeners.length === 0 ? [] : listeningSockets(this.#context.lab.node(node));
        followed.daemon.poll({ vtyFiles, listening });
      }
    }
  }

  async #startSteps(): Promise<void> {
    // a lab may be ready before the first poll
    this.#poll(() => true);
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([
      Promise.all(this.#daemons.map((daemon) => daemon.startSteps())),
      new Promise((resolve) => (timer = setTimeout(resolve, START_WITHIN_MS))),
    ]);
    clearTimeout(timer);
  }

  #handOnLater(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#handOn(this.#context.room.now() - ROUTING_RESOLUTION_NS);
      if (this.#news.length > 0) this.#handOnLater();
    }, REORDER_NS / 1e6);
  }

  #handOn(upToNs: number): void {
    const nowNs = this.#context.room.now();
    this.#news.sort((a, b) => a.sinceNs - b.sinceNs);
    const due = this.#news.findLastIndex(({ sinceNs }) => sinceNs <= upToNs) + 1;
    for (const { of, protocol, table, sinceNs, isGap } of this.#news.splice(0, due)) {
      const whyUnlogged = of.whyUnlogged.get(protocol);
      for (const listener of of.listeners.filter((each) => each.protocol === protocol)) {
        if (whyUnlogged !== undefined) warn(listener, of.node, whyUnlogged);
        if (isGap) listener.reducer.onGap?.(of.node);
        listener.reducer.onAnswer(of.node, table, nowNs, sinceNs);
      }
    }
  }
}

function periodOf(listeners: readonly Listener[]): number {
  return listeners.length === 0
    ? DEFAULT_POLL_NS
    : Math.min(...listeners.map(({ pollNs }) => pollNs));
}

function warn(listener: Listener, node: string, why: string): void {
  if (listener.isWarned) return;
  listener.isWarned = true;
  const { context, pollNs } = listener;
  context.limitResolution(pollNs);
  const message = `${context.id}: the time resolution is limited to the \`poll\` interval, because ${why}`;
  context.emit(context.room.now(), { type: 'notice', node, message });
}

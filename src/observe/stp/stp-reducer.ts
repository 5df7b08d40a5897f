import type { Topology, TopologyEndpoint } from '../../lab/topology.ts';
import type { Answer } from '../ask/daemon-session.ts';
import type { Frame, FrameBody } from '../decode/frame.ts';
import { wireEnds, type WireEnds } from '../lab-view.ts';
import { REPORT_DELAY_NS } from '../lateness.ts';
import { Places, type Place } from '../places.ts';
import { JointSignal } from '../joint-signal.ts';
import { inOrder, type LinkSeen, type SetSignal } from '../seen.ts';
import { instance } from '../signal-path.ts';
import type { ReportUnknown } from '../unknown-reasons.ts';
import { DISABLED_PORT, UNKNOWN_PORT, type OvsSeen } from './ovs-tables.ts';
import { pathToRoot, type BridgePort, type RootVector } from './stp-path.ts';
import {
  ovsBridges,
  PORT_STATES,
  portsOf,
  rootPortPath,
  stpBridges,
  withOvsAsBridges,
  type PortState,
  type StpParams,
} from './stp.ts';

type Bpdu = Extract<FrameBody, { readonly protocol: 'bpdu' }>;

/** A bridge as a member of one tree. */
interface Bridge {
  readonly ports: ReadonlyMap<string, BridgePort>;
  /** it has sent or heard a BPDU: something is known of its place in the tree */
  known: boolean;
  /** what its own BPDUs say */
  belief: RootVector | null;
  /** as a root: does it flag a topology change? */
  flagsChange: boolean;
}

/** A node with Open vSwitch, which says itself what it believes. */
interface Switch {
  readonly place: Place;
  /** null: not known */
  rootIds: readonly string[] | null;
}

const HELLO_JITTER_NS = 100_000_000;
const WITHOUT_POWER: OvsSeen = { ports: new Map(), bridges: [] };

/**
 * Port states from link reports; roots, root ports and topology changes from BPDUs. What a bridge says is believed
 * for as long as another bridge would believe it: max_age less the message's age (802.1D 8.6.4), and one hello.
 */
export class StpReducer {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #whole: Readonly<Record<'forwarding' | 'changing' | 'roots' | 'root', JointSignal>>;
  /** port states by bridge */
  readonly #states: ReadonlyMap<string, Map<string, PortState | null>>;
  readonly #places: Places;
  readonly #vlan: string | undefined;
  /** Bridges that no link joins have a tree each, and so has each VLAN whose BPDUs are tagged. */
  readonly #trees = new Map<Place, Map<string, Bridge>>();
  readonly #nodeOfMac = new Map<string, string>();
  readonly #endsOf: WireEnds;
  readonly #switches = new Map<string, Switch>();
  /** The states of bridge ports that are bonds or VLANs on top of links, by 'node:interface'. */
  readonly #stacked = new Map<string, PortState>();
  readonly #reportUnknown: ReportUnknown;
  /** The MAC addresses of nodes that are not observed, as 'node address'. `undefined`: the scenario names its bridges. */
  readonly #otherMacs: Set<string> | undefined;
  /** One of these nodes runs a spanning tree, so the totals are unknown. */
  #isIncomplete = false;
  /** until when RSTP flags a topology change; null: it flags none */
  #rapidChangeUntilNs: number | null = null;
  #changes = 0;
  #tcns = 0;
  #begun = false;

  constructor(
    id: string,
    params: StpParams,
    topology: Topology,
    set: SetSignal,
    reportUnknown: ReportUnknown = () => undefined,
  ) {
    this.#reportUnknown = reportUnknown;
    this.#otherMacs = params.bridges === undefined ? new Set() : undefined;
    this.#id = id;
    this.#set = inOrder(set);
    const joint = (name: string): JointSignal => new JointSignal(`${id}.${name}`, set);
    this.#whole = {
      forwarding: joint('forwarding'),
      changing: joint('changing'),
      roots: joint('roots'),
      root: joint('root'),
    };
    this.#places = new Places(withOvsAsBridges(topology));
    this.#vlan = params.vlan;
    this.#states = new Map(
      stpBridges(params, topology).map((bridge) => [
        bridge,
        new Map(portsOf(bridge, topology).map((port) => [port, null])),
      ]),
    );
    this.#endsOf = wireEnds(topology);
    for (const node of ovsBridges(params, topology)) {
      const [place = ''] = portsOf(node, topology).flatMap((port) =>
        this.#places.ofInterface(node, port),
      );
      this.#switches.set(node, { place, rootIds: null });
    }
  }

  onLink(seen: LinkSeen): void {
    const ports = this.#states.get(seen.node);
    if (ports === undefined) this.#otherMacs?.add(`${seen.node} ${seen.mac.replaceAll(':', '')}`);
    if (ports === undefined || this.#switches.has(seen.node)) return;
    this.#places.onLink(seen);
    this.#nodeOfMac.set(seen.mac.replaceAll(':', ''), seen.node);
    const before = ports.get(seen.interface);
    if (before === undefined) return this.#onStackedLink(seen);
    const state = this.#portState(seen, before);
    if (state === null || state === before) return;
    this.#begin(seen.tNs);
    ports.set(seen.interface, state);
    for (const tree of this.#trees.values()) {
      const port = tree.get(seen.node)?.ports.get(seen.interface);
      if (port !== undefined) port.state = state;
    }
    this.#set(instance(`${this.#id}.state`, seen.node, seen.interface), state, seen.tNs);
    this.#setCounts(seen.tNs);
    this.#setRootPort(seen.node, seen.tNs);
  }

  #onStackedLink({ node, interface: name, gone, portState, tNs }: LinkSeen): void {
    const key = `${node}:${name}`;
    const state = gone || portState === null ? undefined : PORT_STATES[portState];
    const isOnLinks = this.#stacked.has(key) || this.#places.wiresOf(node, name).length > 0;
    if (!isOnLinks || this.#stacked.get(key) === state) return;
    if (state === undefined) this.#stacked.delete(key);
    else this.#stacked.set(key, state);
    this.#setCounts(tNs);
  }

  onOvs(node: string, answer: Answer<OvsSeen>, atNs: number, sinceNs: number = atNs): void {
    const states = this.#states.get(node);
    const own = this.#switches.get(node);
    if (states === undefined || own === undefined) return;
    this.#begin(atNs);
    const seen = answer === 'down' ? WITHOUT_POWER : answer;
    for (const name of states.keys()) {
      const { state, role } =
        seen === null ? UNKNOWN_PORT : (seen.ports.get(name) ?? DISABLED_PORT);
      states.set(name, state);
      this.#set(instance(`${this.#id}.state`, node, name), state, atNs, sinceNs);
      this.#set(instance(`${this.#id}.role`, node, name), role, atNs, sinceNs);
    }
    for (const { bridgeId } of seen?.bridges ?? []) {
      if (bridgeId !== null) this.#nodeOfMac.set(macOf(bridgeId), node);
    }
    const rootIds = seen?.bridges.map(({ rootId }) => rootId);
    own.rootIds = rootIds?.every((rootId) => rootId !== null) ? rootIds : null;
    const rootPort = seen === null || own.rootIds === null ? null : rootPortOf(seen, states);
    this.#set(rootPortPath(this.#id, node), rootPort, atNs, sinceNs);
    if (seen === null)
      for (const signal of Object.values(this.#whole)) signal.retract(atNs, sinceNs);
    this.#setCounts(atNs, sinceNs);
    this.#setRoots(atNs, sinceNs);
  }

  /** Frames come in order of time. */
  onFrame(frame: Frame): void {
    if (frame.body.protocol !== 'bpdu') return;
    this.#expire(frame.tNs, frame.tNs);
    const ends = this.#endsOf(frame);
    if (ends === undefined) return;
    if (this.#vlan !== undefined && this.#vlan !== (frame.vlans.join('.') || '0')) return;
    this.#begin(frame.tNs);
    const place = this.#places.ofFrame(frame);
    if (frame.stage === 'in') this.#sent(ends.from, place, frame.body, frame.tNs);
    else this.#heard(ends.to, place, frame.body, frame.tNs);
  }

  /** What was said is forgotten without an event: call it now and then. */
  tick(nowNs: number): void {
    this.#expire(nowNs - REPORT_DELAY_NS, nowNs);
  }

  #begin(tNs: number): void {
    if (this.#begun) return;
    this.#begun = true;
    this.#set(`${this.#id}.topology-change`, false, tNs);
    this.#set(`${this.#id}.topology-changes`, 0, tNs);
    this.#set(`${this.#id}.tcns`, 0, tNs);
  }

  #inTree(place: Place, node: string): Bridge | undefined {
    const states = this.#states.get(node);
    if (states === undefined) return undefined;
    const tree = this.#trees.get(place) ?? new Map<string, Bridge>();
    this.#trees.set(place, tree);
    const known = tree.get(node);
    if (known !== undefined) return known;
    const ports = new Map([...states].map(([port, state]) => [port, { state, heard: null }]));
    const bridge: Bridge = { ports, known: false, belief: null, flagsChange: false };
    tree.set(node, bridge);
    return bridge;
  }

  #portState(seen: LinkSeen, before: PortState | null): PortState | null {
    if (seen.gone) return 'disabled';
    if (seen.portState !== null) return PORT_STATES[seen.portState] ?? null;
    // not (yet) a port of a bridge
    return before === null ? null : 'disabled';
  }

  #sent(end: TopologyEndpoint, place: Place, bpdu: Bpdu, tNs: number): void {
    const bridge = this.#inTree(place, end.node);
    if (bridge === undefined) return this.#checkSender(end.node, bpdu, tNs);
    if (bpdu.bpduType === 'tcn') {
      this.#tcns += 1;
      this.#set(`${this.#id}.tcns`, this.#tcns, tNs);
      return;
    }
    this.#nodeOfMac.set(macOf(bpdu.bridgeId), end.node);
    bridge.known = true;
    bridge.belief = vectorOf(bpdu, tNs);
    const isRapid = bpdu.bpduType === 'rst';
    if (isRapid && bpdu.topologyChange) this.#flagRapidChange(bridge.belief);
    const flagsChange = bpdu.topologyChange && !isRapid && bpdu.bridgeId === bpdu.rootId;
    if (flagsChange && !bridge.flagsChange) this.#changes += 1;
    bridge.flagsChange = flagsChange;
    this.#setRoots(tNs);
    this.#setRootPort(end.node, tNs);
  }

  /** The default of `bridges` misses a node whose bridge is created by a script or a configuration file. */
  #checkSender(node: string, bpdu: Bpdu, tNs: number): void {
    if (this.#otherMacs?.has(`${node} ${macOf(bpdu.bridgeId)}`) !== true) return;
    this.#isIncomplete = true;
    this.#reportUnknown(
      node,
      `${node} runs spanning tree but is not observed. List the bridges to observe in \`bridges\``,
    );
    this.#setCounts(tNs);
    this.#setRoots(tNs);
  }

  /** In RSTP any bridge flags a change, and a root port just falls silent after it: the flag lasts a hello time. */
  #flagRapidChange({ heardNs, helloNs }: RootVector): void {
    if (this.#rapidChangeUntilNs === null) this.#changes += 1;
    this.#rapidChangeUntilNs = heardNs + helloNs + HELLO_JITTER_NS;
  }

  #heard(end: TopologyEndpoint, place: Place, bpdu: Bpdu, tNs: number): void {
    const bridge = this.#inTree(place, end.node);
    const port = bridge?.ports.get(end.interface);
    if (bridge === undefined || port === undefined || bpdu.bpduType === 'tcn') return;
    bridge.known = true;
    port.heard = vectorOf(bpdu, tNs);
    this.#setRootPort(end.node, tNs);
  }

  #expire(overNs: number, atNs: number): void {
    const over: { readonly untilNs: number; readonly forget: () => void }[] = [];
    for (const [node, bridge] of [...this.#trees.values()].flatMap((tree) => [...tree])) {
      const { belief } = bridge;
      if (belief !== null && belief.untilNs <= overNs) {
        const forget = (): void => {
          bridge.belief = null;
          bridge.flagsChange = false;
          this.#setRoots(atNs, belief.untilNs);
          this.#setRootPort(node, atNs, belief.untilNs);
        };
        over.push({ untilNs: belief.untilNs, forget });
      }
      for (const port of bridge.ports.values()) {
        const { heard } = port;
        if (heard === null || heard.untilNs > overNs) continue;
        const forget = (): void => {
          port.heard = null;
          this.#setRootPort(node, atNs, heard.untilNs);
        };
        over.push({ untilNs: heard.untilNs, forget });
      }
    }
    const untilNs = this.#rapidChangeUntilNs;
    if (untilNs !== null && untilNs <= overNs) {
      const forget = (): void => {
        this.#rapidChangeUntilNs = null;
        this.#setRoots(atNs, untilNs);
      };
      over.push({ untilNs, forget });
    }
    over.sort((a, b) => a.untilNs - b.untilNs);
    for (const { forget } of over) forget();
  }

  #setCounts(atNs: number, sinceNs: number = atNs): void {
    const statesOf = (node: string): (PortState | null)[] => [
      ...(this.#states.get(node)?.values() ?? []),
    ];
    // of a Linux bridge, an interface without a state is no port
    const isKnown =
      !this.#isIncomplete && ![...this.#switches.keys()].flatMap(statesOf).includes(null);
    const states = [...[...this.#states.keys()].flatMap(statesOf), ...this.#stacked.values()];
    const count = (...of: readonly PortState[]): number | null =>
      isKnown ? states.filter((each) => each !== null && of.includes(each)).length : null;
    this.#whole.forwarding.set(count('forwarding'), atNs, sinceNs);
    this.#whole.changing.set(count('listening', 'learning'), atNs, sinceNs);
  }

  /** The roots that are believed in, for each tree that has any; null: a switch does not tell. */
  #roots(): readonly ReadonlySet<string>[] | null {
    if (this.#isIncomplete) return null;
    const roots = new Map<Place, Set<string>>();
    const add = (place: Place, rootId: string): void => {
      roots.set(place, (roots.get(place) ?? new Set<string>()).add(rootId));
    };
    for (const [place, tree] of this.#trees) {
      for (const [node, { belief }] of tree) {
        if (belief !== null && !this.#switches.has(node)) add(place, belief.rootId);
      }
    }
    // Open vSwitch has one tree, whose BPDUs are untagged
    if ((this.#vlan ?? '0') !== '0') return [...roots.values()];
    for (const { place, rootIds } of this.#switches.values()) {
      if (rootIds === null) return null;
      for (const rootId of rootIds) add(place, rootId);
    }
    return [...roots.values()];
  }

  /** Of several trees: the most roots that one of them has, and the root where it is the same in all. */
  #setRoots(atNs: number, sinceNs: number = atNs): void {
    const roots = this.#roots();
    const names = (roots ?? []).map(([root = '', ...more]) =>
      more.length > 0 ? 'several' : (this.#nodeOfMac.get(macOf(root)) ?? 'other'),
    );
    this.#whole.roots.set(roots && Math.max(0, ...roots.map(({ size }) => size)), atNs, sinceNs);
    this.#whole.root.set(roots?.length === 0 ? 'none' : same(names), atNs, sinceNs);
    const bridges = [...this.#trees.values()].flatMap((tree) => [...tree.values()]);
    const flagged =
      this.#rapidChangeUntilNs !== null || bridges.some((bridge) => bridge.flagsChange);
    this.#set(`${this.#id}.topology-change`, flagged, atNs, sinceNs);
    this.#set(`${this.#id}.topology-changes`, this.#changes, atNs, sinceNs);
  }

  #setRootPort(node: string, atNs: number, sinceNs?: number): void {
    if (this.#switches.has(node)) return;
    const paths = [...this.#trees.values()].flatMap((tree) => {
      const bridge = tree.get(node);
      return bridge?.known === true ? [pathToRoot(bridge.belief, bridge.ports)] : [];
    });
    const reason = `the root port of ${node} is a bond or a VLAN, not the end of a link`;
    this.#reportUnknown(`root port of ${node}`, paths.includes(null) ? reason : undefined);
    if (paths.length > 0) this.#set(rootPortPath(this.#id, node), same(paths), atNs, sinceNs);
  }
}

/** Null where it has several, or one that is no end of a link (a tunnel). */
function rootPortOf({ ports }: OvsSeen, linked: ReadonlyMap<string, unknown>): string | null {
  const names = [...ports].filter(([, { role }]) => role === 'root').map(([name]) => name);
  if (names.length === 0) return 'none';
  return names.every((name) => linked.has(name)) ? same(names) : null;
}

/** Null when they differ: there is no one answer. */
function same(values: readonly (string | null)[]): string | null {
  return values.every((value) => value === values[0]) ? (values[0] ?? null) : null;
}

function vectorOf(bpdu: Bpdu, tNs: number): RootVector {
  const lifeMs = bpdu.maxAgeMs - bpdu.messageAgeMs + bpdu.helloTimeMs;
  const { rootId, rootPathCost, bridgeId, portId } = bpdu;
  const times = {
    heardNs: tNs,
    untilNs: tNs + Math.round(lifeMs * 1e6),
    helloNs: bpdu.helloTimeMs * 1e6,
  };
  return { rootId, rootPathCost, bridgeId, portId, ...times };
}

/** 'aac1ab000001' of '8000.aac1ab000001' */
function macOf(bridgeId: string): string {
  return bridgeId.slice(bridgeId.indexOf('.') + 1);
}

import { maxOf } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { groupBySharedKeys } from '../../../base/collections/union-find.ts';
import type { Topology, TopologyEndpoint } from '../../../model/topology/topology.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import type { DaemonResponse } from '../clients/daemon-session.ts';
import type { BpduBody, ControlFrame } from '../decode/frame.ts';
import { createLinkEndsLookup, getBridgeNames, type LinkEndsLookup } from '../topology-queries.ts';
import { REPORT_DELAY_NS } from '../time-resolution.ts';
import type { LanLocation } from '../lan-locator.ts';
import { NetworkLocator } from '../network-locator.ts';
import { FrameOrigins } from '../frame-origins.ts';
import { AggregateSignal, getCommonValue } from '../aggregate-signal.ts';
import { withMonotonicTime, type LinkObservation, type SetSignal } from '../observations.ts';
import { instancePath, splitSignalPath } from '../signal-path.ts';
import type { ReportUnknown } from '../unknown-reasons.ts';
import { DISABLED_PORT, UNKNOWN_PORT, type OvsStpStatus } from './ovs-tables.ts';
import { inferRootPort, type StpPortInfo, type StpPriorityVector } from './root-port.ts';
import {
  getOvsBridges,
  PORT_STATES,
  getBridgeLinkPorts,
  rootPortPath,
  getStpBridges,
  withOvsAsBridges,
  type PortState,
  type StpParams,
} from './stp.ts';

/** The state of one bridge in one spanning tree. */
interface StpTreeMember {
  readonly ports: ReadonlyMap<string, StpPortInfo>;
  /** Whether the bridge has sent or received a BPDU in this tree. */
  hasBpdu: boolean;
  /** The vector in the bridge's own BPDUs. */
  advertised: StpPriorityVector | null;
  /** Whether the bridge is a root and sets the topology change flag. */
  setsTopologyChangeFlag: boolean;
}

/** A node that runs Open vSwitch, which reports its spanning tree status directly. */
interface OvsSwitchState {
  readonly location: LanLocation;
  /** Null if unknown. */
  rootIds: readonly string[] | null;
}

const HELLO_JITTER_NS = 100_000_000;
const POWERED_OFF_STATUS: OvsStpStatus = { ports: new Map(), bridges: [] };

/**
 * Derives port states from link reports, and roots, root ports and topology changes from BPDUs. A BPDU is valid for as
 * long as another bridge would keep it: max_age minus the message age (802.1D 8.6.4), plus one hello time.
 */
export class StpReducer {
  readonly #id: string;
  readonly #setSignal: SetSignal;
  readonly #totals: Readonly<Record<'forwarding' | 'changing' | 'roots' | 'root', AggregateSignal>>;
  /** The port states, by bridge. */
  readonly #portStates: ReadonlyMap<string, Map<string, PortState | null>>;
  readonly #locator: NetworkLocator;
  /** The nodes whose bridges join trees, including the bridges that are not observed. */
  readonly #linuxBridges: ReadonlySet<string>;
  readonly #vlan: string | undefined;
  /** Each connected group of bridges has a separate tree, and so does each VLAN with tagged BPDUs. */
  readonly #trees = new Map<LanLocation, Map<string, StpTreeMember>>();
  readonly #origins: FrameOrigins;
  /** A vendor node is one bridge on all its links. Keyed by node and VLAN. */
  readonly #vendorMembers = new Map<string, StpTreeMember>();
  /** The vendor nodes that have sent or forwarded a BPDU. They join the LANs in which they are members. */
  readonly #vendorSwitches = new Set<StpTreeMember>();
  readonly #nodeByMac = new Map<string, string>();
  readonly #getLinkEnds: LinkEndsLookup;
  readonly #ovsSwitches = new Map<string, OvsSwitchState>();
  /** The states of bridge ports that are bonds or VLANs on top of links, by 'node:interface'. */
  readonly #stackedPortStates = new Map<string, PortState>();
  readonly #reportUnknown: ReportUnknown;
  /** The MAC addresses of unobserved nodes, as 'node address'. Undefined if the scenario lists its bridges. */
  readonly #unobservedMacs: Set<string> | undefined;
  /** Whether an unobserved node runs spanning tree, which makes the totals unknown. */
  #isIncomplete = false;
  /** The time until which an RSTP topology change counts as active. Null if none is active. */
  #rstpChangeUntilNs: number | null = null;
  #topologyChangeCount = 0;
  #tcnCount = 0;
  /** Whether an observed bridge has run any spanning tree protocol, and whether one has sent a BPDU of classic STP. */
  #hasRun = false;
  #hasRunClassicStp = false;
  #isInitialized = false;

  constructor(
    id: string,
    params: StpParams,
    topology: Topology,
    set: SetSignal,
    reportUnknown: ReportUnknown = () => undefined,
  ) {
    this.#reportUnknown = reportUnknown;
    this.#unobservedMacs = params.bridges === undefined ? new Set() : undefined;
    this.#id = id;
    this.#setSignal = withMonotonicTime(set);
    const aggregate = (name: string): AggregateSignal => new AggregateSignal(`${id}.${name}`, set);
    this.#totals = {
      forwarding: aggregate('forwarding'),
      changing: aggregate('changing'),
      roots: aggregate('roots'),
      root: aggregate('root'),
    };
    this.#locator = new NetworkLocator(withOvsAsBridges(topology));
    this.#linuxBridges = new Set([...getBridgeNames(topology), ...(params.bridges ?? [])]);
    this.#vlan = params.vlan;
    this.#origins = new FrameOrigins(topology);
    this.#portStates = new Map(
      getStpBridges(params, topology).map((bridge) => [
        bridge,
        new Map(getBridgeLinkPorts(bridge, topology).map((port) => [port, null])),
      ]),
    );
    this.#getLinkEnds = createLinkEndsLookup(topology);
    for (const node of getOvsBridges(params, topology)) {
      const [location = ''] = getBridgeLinkPorts(node, topology).flatMap((port) =>
        this.#locator.locateInterface(node, port),
      );
      this.#ovsSwitches.set(node, { location, rootIds: null });
    }
  }

  onLink(link: LinkObservation): void {
    if (this.#linuxBridges.has(link.node) && !this.#origins.isVendor(link.node)) this.#locator.onLink(link);
    // If a new port has joined two trees, the next BPDUs fill the joined tree.
    for (const network of this.#trees.keys()) {
      if (this.#locator.getNetwork(network) !== network) this.#trees.delete(network);
    }
    const ports = this.#portStates.get(link.node);
    if (ports === undefined) this.#unobservedMacs?.add(`${link.node} ${link.mac.replaceAll(':', '')}`);
    if (ports === undefined || this.#ovsSwitches.has(link.node) || this.#origins.isVendor(link.node)) return;
    this.#nodeByMac.set(link.mac.replaceAll(':', ''), link.node);
    const before = ports.get(link.interface);
    if (before === undefined) return this.#onStackedLink(link);
    const state = this.#getPortState(link, before);
    if (state === null || state === before) return;
    this.#initialize(link.tNs);
    ports.set(link.interface, state);
    for (const tree of this.#trees.values()) {
      const port = tree.get(link.node)?.ports.get(link.interface);
      if (port !== undefined) port.state = state;
    }
    this.#setSignal(instancePath(`${this.#id}.state`, link.node, link.interface), state, link.tNs);
    this.#setCounts(link.tNs);
    this.#setRootPort(link.node, link.tNs);
  }

  #onStackedLink({ node, interface: name, gone, portState, tNs }: LinkObservation): void {
    const key = `${node}:${name}`;
    const state = gone || portState === null ? undefined : PORT_STATES[portState];
    const isOnLinks = this.#stackedPortStates.has(key) || this.#locator.getUnderlyingPorts(node, name).length > 0;
    if (!isOnLinks || this.#stackedPortStates.get(key) === state) return;
    if (state === undefined) this.#stackedPortStates.delete(key);
    else this.#stackedPortStates.set(key, state);
    this.#setCounts(tNs);
  }

  onOvsStatus(node: string, response: DaemonResponse<OvsStpStatus>, atNs: number, sinceNs: number = atNs): void {
    const states = this.#portStates.get(node);
    const ovsSwitch = this.#ovsSwitches.get(node);
    if (states === undefined || ovsSwitch === undefined) return;
    this.#initialize(atNs);
    const status = response === 'down' ? POWERED_OFF_STATUS : response;
    for (const name of states.keys()) {
      const { state, role } = status === null ? UNKNOWN_PORT : (status.ports.get(name) ?? DISABLED_PORT);
      states.set(name, state);
      this.#setSignal(instancePath(`${this.#id}.state`, node, name), state, atNs, sinceNs);
      this.#setSignal(instancePath(`${this.#id}.role`, node, name), role, atNs, sinceNs);
    }
    for (const { bridgeId } of status?.bridges ?? []) {
      if (bridgeId !== null) this.#nodeByMac.set(getBridgeMac(bridgeId), node);
    }
    this.#hasRun ||= (this.#vlan ?? '0') === '0' && (status?.bridges.length ?? 0) > 0;
    const rootIds = status?.bridges.map(({ rootId }) => rootId);
    ovsSwitch.rootIds = rootIds?.every((rootId) => rootId !== null) ? rootIds : null;
    const rootPort = status === null || ovsSwitch.rootIds === null ? null : findOvsRootPort(status, states);
    this.#setSignal(rootPortPath(this.#id, node), rootPort, atNs, sinceNs);
    if (status === null) for (const signal of Object.values(this.#totals)) signal.retract(atNs, sinceNs);
    this.#setCounts(atNs, sinceNs);
    this.#setRoots(atNs, sinceNs);
  }

  /** Handles a captured frame. Frames must arrive in chronological order. */
  onFrame(frame: ControlFrame): void {
    if (frame.body.protocol !== 'bpdu') return;
    this.#expire(frame.tNs, frame.tNs);
    const ends = this.#getLinkEnds(frame);
    if (ends === undefined) return;
    if (this.#vlan !== undefined && this.#vlan !== (frame.vlans.join('.') || '0')) return;
    this.#initialize(frame.tNs);
    const location = this.#locator.getNetwork(this.#locator.locateFrame(frame));
    const { bpduType, bridgeId } = frame.body;
    const isOwn = bpduType === 'tcn' || this.#origins.classify(frame, bridgeId) === 'own';
    if (frame.stage === 'out') return this.#onBpduReceived(ends.to, location, frame.body, frame.tNs);
    const member = this.#origins.isVendor(ends.from.node) ? this.#getTreeMember(location, ends.from.node) : undefined;
    if (member !== undefined) this.#vendorSwitches.add(member);
    if (isOwn) this.#onBpduSent(ends.from, location, frame.body, frame.tNs);
  }

  /** Expires old BPDUs. Call it periodically, because no event signals the expiry. */
  tick(nowNs: number, reportedToNs: number = nowNs - REPORT_DELAY_NS): void {
    this.#expire(reportedToNs, nowNs);
  }

  /** Ports forward without spanning tree too, so `state` and `forwarding` need only a bridge. */
  explainAbsence(path: string): string | undefined {
    const [name] = splitSignalPath(path);
    if (name === 'state' || name === 'forwarding') {
      const hasPorts = (node: string): boolean => this.#ovsSwitches.has(node) || this.#locator.isSwitch(node);
      return [...this.#portStates.keys()].some(hasPorts) ? undefined : 'no observed node ever had a bridge port';
    }
    // A bridge without a designated port sends no BPDUs.
    const hasRun =
      this.#hasRun || [...this.#trees.values()].some((tree) => [...tree.values()].some(({ hasBpdu }) => hasBpdu));
    if (!hasRun)
      return `no observed bridge ever ran spanning tree${this.#vlan === undefined ? '' : ` in VLAN ${this.#vlan}`}`;
    const isRapidOnly = this.#hasRun && !this.#hasRunClassicStp;
    return name === 'tcns' && isRapidOnly
      ? 'RSTP sends no topology change notifications; use topology-changes'
      : undefined;
  }

  #initialize(tNs: number): void {
    if (this.#isInitialized) return;
    this.#isInitialized = true;
    this.#setSignal(`${this.#id}.topology-change`, false, tNs);
    this.#setSignal(`${this.#id}.topology-changes`, 0, tNs);
    this.#setSignal(`${this.#id}.tcns`, 0, tNs);
  }

  #getTreeMember(location: LanLocation, node: string): StpTreeMember | undefined {
    const states = this.#portStates.get(node);
    if (states === undefined) return undefined;
    const tree = getOrCreate(this.#trees, location, () => new Map());
    const create = (): StpTreeMember => ({
      ports: new Map([...states].map(([port, state]) => [port, { state, received: null }])),
      hasBpdu: false,
      advertised: null,
      setsTopologyChangeFlag: false,
    });
    const getShared = (): StpTreeMember =>
      getOrCreate(this.#vendorMembers, `${node} ${location.split('/')[1] ?? ''}`, create);
    return getOrCreate(tree, node, this.#origins.isVendor(node) ? getShared : create);
  }

  #getPortState(link: LinkObservation, before: PortState | null): PortState | null {
    if (link.gone) return 'disabled';
    if (link.portState !== null) return PORT_STATES[link.portState] ?? null;
    // The interface is not a bridge port, or not yet.
    return before === null ? null : 'disabled';
  }

  #onBpduSent(end: TopologyEndpoint, location: LanLocation, bpdu: BpduBody, tNs: number): void {
    const bridge = this.#getTreeMember(location, end.node);
    if (bridge === undefined) return this.#detectUnobservedBridge(end.node, bpdu, tNs);
    this.#hasRun = true;
    this.#hasRunClassicStp ||= bpdu.bpduType !== 'rst';
    if (bpdu.bpduType === 'tcn') {
      this.#tcnCount += 1;
      this.#setSignal(`${this.#id}.tcns`, this.#tcnCount, tNs);
      return;
    }
    this.#nodeByMac.set(getBridgeMac(bpdu.bridgeId), end.node);
    bridge.hasBpdu = true;
    bridge.advertised = toRootVector(bpdu, tNs);
    const isRapid = bpdu.bpduType === 'rst';
    if (isRapid && bpdu.topologyChange) this.#onRstpTopologyChange(bridge.advertised);
    const setsFlagAsRoot = bpdu.topologyChange && !isRapid && bpdu.bridgeId === bpdu.rootId;
    if (setsFlagAsRoot && !bridge.setsTopologyChangeFlag) this.#topologyChangeCount += 1;
    bridge.setsTopologyChangeFlag = setsFlagAsRoot;
    this.#setRoots(tNs);
    this.#setRootPort(end.node, tNs);
  }

  /**
   * Detects an unobserved node that sends BPDUs. The default value of `bridges` does not include a node whose bridge is
   * created by a script or a configuration file.
   */
  #detectUnobservedBridge(node: string, bpdu: BpduBody, tNs: number): void {
    if (this.#unobservedMacs?.has(`${node} ${getBridgeMac(bpdu.bridgeId)}`) !== true) return;
    this.#isIncomplete = true;
    this.#reportUnknown(
      node,
      `${node} runs spanning tree but is not observed. List the bridges to observe in \`bridges\``,
    );
    this.#setCounts(tNs);
    this.#setRoots(tNs);
  }

  /**
   * Records an RSTP topology change. Any bridge can set the flag, and a root port just stops sending afterward, so no
   * BPDU marks the end. The change therefore counts as active for one hello time.
   */
  #onRstpTopologyChange({ seenNs, helloNs }: StpPriorityVector): void {
    if (this.#rstpChangeUntilNs === null) this.#topologyChangeCount += 1;
    this.#rstpChangeUntilNs = seenNs + helloNs + HELLO_JITTER_NS;
  }

  #onBpduReceived(end: TopologyEndpoint, location: LanLocation, bpdu: BpduBody, tNs: number): void {
    const bridge = this.#getTreeMember(location, end.node);
    const port = bridge?.ports.get(end.interface);
    if (bridge === undefined || port === undefined || bpdu.bpduType === 'tcn') return;
    bridge.hasBpdu = true;
    port.received = toRootVector(bpdu, tNs);
    this.#setRootPort(end.node, tNs);
  }

  #expire(cutoffNs: number, atNs: number): void {
    const expired: { readonly untilNs: number; readonly expire: () => void }[] = [];
    const collect = (bridge: StpTreeMember, node: string): void => {
      const { advertised } = bridge;
      if (advertised !== null && advertised.expiresNs <= cutoffNs) {
        const expire = (): void => {
          bridge.advertised = null;
          bridge.setsTopologyChangeFlag = false;
          this.#setRoots(atNs, advertised.expiresNs);
          this.#setRootPort(node, atNs, advertised.expiresNs);
        };
        expired.push({ untilNs: advertised.expiresNs, expire });
      }
      for (const port of bridge.ports.values()) {
        const { received } = port;
        if (received === null || received.expiresNs > cutoffNs) continue;
        const expire = (): void => {
          port.received = null;
          this.#setRootPort(node, atNs, received.expiresNs);
        };
        expired.push({ untilNs: received.expiresNs, expire });
      }
    };
    for (const tree of this.#trees.values()) tree.forEach(collect);
    const untilNs = this.#rstpChangeUntilNs;
    if (untilNs !== null && untilNs <= cutoffNs) {
      const expire = (): void => {
        this.#rstpChangeUntilNs = null;
        this.#setRoots(atNs, untilNs);
      };
      expired.push({ untilNs, expire });
    }
    expired.sort((a, b) => a.untilNs - b.untilNs);
    for (const { expire } of expired) expire();
  }

  #setCounts(atNs: number, sinceNs: number = atNs): void {
    const getPortStates = (node: string): (PortState | null)[] => [...(this.#portStates.get(node)?.values() ?? [])];
    // On a Linux bridge, an interface without a state is not a port.
    const isKnown = !this.#isIncomplete && ![...this.#ovsSwitches.keys()].flatMap(getPortStates).includes(null);
    const states = [...[...this.#portStates.keys()].flatMap(getPortStates), ...this.#stackedPortStates.values()];
    const count = (...wantedStates: readonly PortState[]): number | null =>
      isKnown ? states.filter((each) => each !== null && wantedStates.includes(each)).length : null;
    this.#totals.forwarding.set(count('forwarding'), atNs, sinceNs);
    this.#totals.changing.set(count('listening', 'learning'), atNs, sinceNs);
  }

  /** Returns the advertised roots of each tree that has any. Returns null if a switch does not report its root. */
  #listRoots(): readonly ReadonlySet<string>[] | null {
    if (this.#isIncomplete) return null;
    const roots = new Map<LanLocation, Set<string>>();
    const treeNames = this.#nameJoinedTrees();
    const add = (location: LanLocation, rootId: string): void => {
      getOrCreate(roots, treeNames.get(location) ?? location, () => new Set()).add(rootId);
    };
    for (const [location, tree] of this.#trees) {
      for (const [node, { advertised }] of tree) {
        if (advertised !== null && !this.#ovsSwitches.has(node)) add(location, advertised.rootId);
      }
    }
    // Open vSwitch has one tree, whose BPDUs are untagged.
    if ((this.#vlan ?? '0') !== '0') return [...roots.values()];
    for (const { location, rootIds } of this.#ovsSwitches.values()) {
      if (rootIds === null) return null;
      for (const rootId of rootIds) add(this.#locator.getNetwork(location), rootId);
    }
    return [...roots.values()];
  }

  /** Maps the locations that vendor switches join to one of them. The lab file does not show which ports are routed. */
  #nameJoinedTrees(): ReadonlyMap<LanLocation, LanLocation> {
    if (this.#vendorSwitches.size === 0) return new Map();
    const groups = groupBySharedKeys([...this.#trees], ([location, tree]) =>
      [...tree].flatMap(([node, member]) =>
        this.#vendorSwitches.has(member) ? `${node} ${location.split('/')[1] ?? ''}` : [],
      ),
    );
    return new Map(groups.flatMap((group) => group.map(([location]) => [location, group[0]![0]] as const)));
  }

  /**
   * Publishes the root signals. With several trees, `roots` is the highest root count of any tree, and `root` is known
   * only if it is the same in all trees.
   */
  #setRoots(atNs: number, sinceNs: number = atNs): void {
    const roots = this.#listRoots();
    const names = (roots ?? []).map(([root = '', ...more]) =>
      more.length > 0 ? 'several' : (this.#nodeByMac.get(getBridgeMac(root)) ?? 'other'),
    );
    this.#totals.roots.set(roots && Math.max(0, maxOf(roots.map(({ size }) => size))), atNs, sinceNs);
    this.#totals.root.set(roots?.length === 0 ? 'none' : getCommonValue(names), atNs, sinceNs);
    const bridges = [...this.#trees.values()].flatMap((tree) => [...tree.values()]);
    const isTopologyChanging =
      this.#rstpChangeUntilNs !== null || bridges.some((bridge) => bridge.setsTopologyChangeFlag);
    this.#setSignal(`${this.#id}.topology-change`, isTopologyChanging, atNs, sinceNs);
    this.#setSignal(`${this.#id}.topology-changes`, this.#topologyChangeCount, atNs, sinceNs);
  }

  #setRootPort(node: string, atNs: number, sinceNs?: number): void {
    if (this.#ovsSwitches.has(node) || this.#origins.isVendor(node)) return;
    const rootPorts = [...this.#trees.values()].flatMap((tree) => {
      const bridge = tree.get(node);
      return bridge?.hasBpdu === true ? [inferRootPort(bridge.advertised, bridge.ports)] : [];
    });
    const reason = `the root port of ${node} is a bond or a VLAN, not the end of a link`;
    this.#reportUnknown(`root port of ${node}`, rootPorts.includes(null) ? reason : undefined);
    if (rootPorts.length > 0) this.#setSignal(rootPortPath(this.#id, node), getCommonValue(rootPorts), atNs, sinceNs);
  }
}

/** Returns null if the switch has several root ports, or one that is not a link endpoint, such as a tunnel. */
function findOvsRootPort({ ports }: OvsStpStatus, linkPorts: ReadonlyMap<string, unknown>): string | null {
  const names = [...ports].filter(([, { role }]) => role === 'root').map(([name]) => name);
  if (names.length === 0) return 'none';
  return names.every((name) => linkPorts.has(name)) ? getCommonValue(names) : null;
}

function toRootVector(bpdu: BpduBody, tNs: number): StpPriorityVector {
  const lifeMs = bpdu.maxAgeMs - bpdu.messageAgeMs + bpdu.helloTimeMs;
  const { rootId, rootPathCost, bridgeId, portId } = bpdu;
  const expiresNs = tNs + Math.round(lifeMs * NS_PER_MS);
  return { rootId, rootPathCost, bridgeId, portId, seenNs: tNs, expiresNs, helloNs: bpdu.helloTimeMs * NS_PER_MS };
}

/** Returns 'aac1ab000001' for '8000.aac1ab000001'. */
function getBridgeMac(bridgeId: string): string {
  return bridgeId.slice(bridgeId.indexOf('.') + 1);
}

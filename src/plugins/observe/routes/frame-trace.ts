import { endpointName } from '../../../model/topology/topology.ts';
import { isMulticast } from '../../../base/net/ip-address.ts';
import type { Bond, NetworkDevice, Vxlan } from '../../../base/net/node-network.ts';
import { FLOOD_MAC, macKey, remotesKey, type NeighborEntry } from '../tables/neighbor-entries.ts';
import { applyVlanIngress, applyVlanEgress } from './bridge-vlans.ts';
import { matchTracedFrames, type TracedFrame } from './frame-match.ts';
import type { LabNetwork, NodeKernelState, DevicePort, DirectedLink } from './lab-network.ts';
import { toDependencyKey } from './neighbor-tables.ts';
import {
  mergeFloodedPaths,
  NOT_DELIVERED,
  withPossibleDrop,
  mergeBalancedPaths,
  createUntraceableDelivery,
  type FrameDelivery,
} from './frame-delivery.ts';

export interface TraceOptions {
  readonly lab: LabNetwork;
  /** Collects the nodes and table entries that the result depends on. */
  readonly dependencies: Set<string>;
  /** Called for each interface that hands the frame to its IP stack. */
  readonly onArrival: (port: DevicePort) => FrameDelivery;
  /** If true, the trace follows only the cabling and VLANs, as if all links were up and no port were blocked. */
  readonly ignoresState?: boolean;
  /**
   * If true, the trace checks the MAC table of each bridge, because a bridge sends a known address to one port only.
   */
  readonly usesMacTables?: boolean;
}

/** Follows a frame through VLANs, bonds, macvlans, bridges, VXLANs and links, to the interfaces that accept it. */
export function traceFrame(from: DevicePort, frame: TracedFrame, options: TraceOptions): FrameDelivery {
  const trace = new FrameTrace(from.node.name, options);
  const delivery = trace.send(from, frame);
  return trace.loopBridge === undefined
    ? delivery
    : createUntraceableDelivery(`a layer 2 loop through ${trace.loopBridge}`);
}

class FrameTrace {
  loopBridge: string | undefined;
  readonly #sender: string;
  readonly #options: TraceOptions;
  /** The bridges and VLANs on the frame's current path. */
  readonly #bridgesOnPath = new Set<string>();

  constructor(sender: string, options: TraceOptions) {
    this.#sender = sender;
    this.#options = options;
  }

  send(port: DevicePort, frame: TracedFrame): FrameDelivery {
    return this.#checkInterface(port, frame, () => this.#transmit(port, frame));
  }

  #transmit(port: DevicePort, frame: TracedFrame): FrameDelivery {
    const { node, device } = port;
    const { type } = device;
    switch (type.kind) {
      case 'veth':
        return this.#sendOverVeth(port, type.peer, frame);
      case 'vlan':
        return this.#sendTo(node, type.lower, { ...frame, tags: [type.tag, ...frame.tags] });
      case 'macvlan': {
        const siblings = getMacvlans(node, type.lower).filter(
          (each) => each !== device && type.isBridged && 'isBridged' in each.type && each.type.isBridged,
        );
        const local = siblings
          .filter((each) => isAddressedTo(each, frame))
          .map((each) => this.#receive({ node, device: each }, frame));
        return mergeFloodedPaths([...local, this.#sendTo(node, type.lower, frame)]);
      }
      case 'bond':
        return this.#sendOverBond(port, type, frame);
      case 'bridge':
        return this.#floodBridge(port, device, frame);
      case 'vxlan':
        return this.#sendOverVxlan(port, type, frame);
      case 'dummy':
        return NOT_DELIVERED;
      case 'loopback':
      case 'vrf':
      case 'other':
        return createUntraceableDelivery(`a next hop on ${formatDevicePort(port)}`);
      default:
        return type satisfies never;
    }
  }

  /** Applies the checks that are the same in both directions of an interface. */
  #checkInterface(port: DevicePort, frame: TracedFrame, proceed: () => FrameDelivery): FrameDelivery {
    const { node, device } = port;
    this.#options.dependencies.add(node.name);
    if (this.#options.ignoresState === true) return proceed();
    if (!device.isUp) return NOT_DELIVERED;
    const { filters = {}, trafficControl = {} } = node.network?.settings ?? {};
    const unsupported = device.unsupported ?? trafficControl[device.index];
    if (unsupported !== undefined) return createUntraceableDelivery(`${unsupported} (${formatDevicePort(port)})`);
    if (filters.link !== undefined) return createUntraceableDelivery(`${filters.link} (${node.name})`);
    // With br_netfilter, IP filters also see bridged packets.
    const isArp = frame.kind !== 'data' && frame.family === 'ipv4';
    const filter = isArp ? undefined : filters[frame.family];
    return withPossibleDrop(proceed(), filter && `${filter} (${node.name})`);
  }

  #sendTo(node: NodeKernelState, index: number, frame: TracedFrame): FrameDelivery {
    const device = node.findDevice(index);
    return device === undefined ? NOT_DELIVERED : this.send({ node, device }, frame);
  }

  #sendOverBond(port: DevicePort, { sharing }: Bond, frame: TracedFrame): FrameDelivery {
    const { node, device } = port;
    const { ignoresState = false } = this.#options;
    const paths = getMembers(node, device)
      .filter(({ bondMember }) => ignoresState || bondMember?.sends === true)
      .map((member) => this.send({ node, device: member }, frame));
    if (sharing === 'copy' || ignoresState) return mergeFloodedPaths(paths);
    const all = mergeBalancedPaths(paths);
    if (sharing === 'spread' || !all.hasLoss) return all;
    return withPossibleDrop(
      all,
      `a bond that hashes by MAC address and has a failed member (${formatDevicePort(port)})`,
    );
  }

  #sendOverVxlan(port: DevicePort, vxlan: Vxlan, frame: TracedFrame): FrameDelivery {
    const { node, device } = port;
    const { lab, dependencies, ignoresState = false, usesMacTables = false } = this.#options;
    const receiveAt = (name: string): FrameDelivery => {
      dependencies.add(name);
      const end = lab.nodes.get(name)!;
      const peer = end.devices.find(({ type }) => type.kind === 'vxlan' && isSameVxlan(type, vxlan));
      if (peer !== undefined) return this.#receive({ node: end, device: peer }, frame);
      const unsupported = end.devices.find((each) => each.unsupported?.includes('VXLAN') === true)?.unsupported;
      return unsupported === undefined ? NOT_DELIVERED : createUntraceableDelivery(`${unsupported} (${name})`);
    };
    if (ignoresState) {
      // Each VXLAN is entered once, which also ends the trace at the receiving interfaces.
      const key = `vni ${vxlan.vni} ${frame.tags.join('.')}`;
      if (this.#bridgesOnPath.has(key)) return NOT_DELIVERED;
      this.#bridgesOnPath.add(key);
      return mergeFloodedPaths([...lab.nodes.keys()].filter((name) => name !== node.name).map(receiveAt));
    }
    if (!node.neighbors.isKnown) {
      return createUntraceableDelivery(`a MAC table that cannot be read (${formatDevicePort(port)})`);
    }
    const listRemotes = (mac: string): readonly NeighborEntry[] => {
      dependencies.add(toDependencyKey(node.name, remotesKey(device.index, mac)));
      return node.neighbors.listRemotes(remotesKey(device.index, mac));
    };
    const sendToRemote = ({ remote }: NeighborEntry): FrameDelivery => {
      if (remote == null || isMulticast(remote)) {
        const feature = remote == null ? 'a next-hop group, or its own port or VNI' : 'a multicast group';
        return createUntraceableDelivery(`a VXLAN entry with ${feature} (${formatDevicePort(port)})`);
      }
      const { ends, hasLoss, unsupportedFeature } = lab.tunnels.get(node, vxlan, remote, dependencies);
      if (unsupportedFeature !== undefined) return createUntraceableDelivery(unsupportedFeature);
      return mergeBalancedPaths([...ends.map(receiveAt), ...(hasLoss ? [NOT_DELIVERED] : [])]);
    };
    const [entry] = frame.destination === undefined ? [] : listRemotes(frame.destination);
    // Address resolution corrects a learned entry.
    const isFixed = entry !== undefined && (usesMacTables || entry.isPermanent || !vxlan.learns);
    if (isFixed) return sendToRemote(entry);
    const entries = [...listRemotes(FLOOD_MAC), ...(entry === undefined ? [] : [entry])];
    return mergeFloodedPaths(entries.map(sendToRemote));
  }

  #sendOverVeth(port: DevicePort, peer: number | undefined, frame: TracedFrame): FrameDelivery {
    const { lab, ignoresState = false } = this.#options;
    const wire = lab.getOutgoingLink(port);
    if (wire === undefined) {
      const device = peer === undefined ? undefined : port.node.findDevice(peer);
      if (device === undefined)
        return createUntraceableDelivery(`an interface that is not a link of the lab (${formatDevicePort(port)})`);
      return this.#receive({ node: port.node, device }, frame);
    }
    const linkFaults = ignoresState ? undefined : lab.getObstacle(wire);
    if (linkFaults === undefined) return this.#deliverToRemoteEnd(wire, frame);
    const copies = linkFaults.copiedTo
      .flatMap((to) => lab.getDirectedLink(to) ?? [])
      .map((to) => this.#deliverToRemoteEnd(to, frame));
    if (linkFaults.lost.some((match) => matchTracedFrames(match, frame, this.#sender) === 'all')) {
      return withPossibleDrop(mergeFloodedPaths(copies), `two faults that join and cut link ${wire.link}`);
    }
    const isAffected = [...linkFaults.lost, ...linkFaults.mayBeLost].some(
      (match) => matchTracedFrames(match, frame, this.#sender) !== 'none',
    );
    const fault = isAffected ? `a fault on link ${wire.link} that stops only some kinds of packets` : undefined;
    const exit = (linkFaults.redirectedTo && lab.getDirectedLink(linkFaults.redirectedTo)) ?? wire;
    return withPossibleDrop(mergeFloodedPaths([this.#deliverToRemoteEnd(exit, frame), ...copies]), fault);
  }

  #deliverToRemoteEnd({ to }: DirectedLink, frame: TracedFrame): FrameDelivery {
    const node = this.#options.lab.nodes.get(to.node);
    this.#options.dependencies.add(to.node);
    if (node?.isReadable !== true) return createUntraceableDelivery(`a node that cannot be read (${to.node})`);
    const device = node.devices.find(({ name }) => name === to.interface);
    if (device !== undefined) return this.#receive({ node, device }, frame);
    // A stopped node has no interface that is up.
    const isStopped = !node.devices.some(({ isUp, type }) => isUp && type.kind !== 'loopback');
    return isStopped
      ? NOT_DELIVERED
      : createUntraceableDelivery(`an interface that was renamed or moved (${endpointName(to)})`);
  }

  #receive(port: DevicePort, frame: TracedFrame): FrameDelivery {
    return this.#checkInterface(port, frame, () => this.#passUp(port, frame));
  }

  /**
   * Passes a received frame up in the kernel's order: VLAN interfaces first, then the bond, bridge or macvlans, then
   * the IP stack.
   */
  #passUp(port: DevicePort, frame: TracedFrame): FrameDelivery {
    const { node, device } = port;
    const [outer, ...tags] = frame.tags;
    const vlan = node.devices.find(
      ({ type }) => type.kind === 'vlan' && type.lower === device.index && type.tag === outer,
    );
    if (vlan !== undefined) return this.#receive({ node, device: vlan }, { ...frame, tags });
    const master = node.findDevice(device.master);
    if (master !== undefined && device.bondMember !== undefined) {
      const receives = device.bondMember.receives || this.#options.ignoresState === true;
      return receives ? this.#receive({ node, device: master }, frame) : NOT_DELIVERED;
    }
    if (master !== undefined && device.bridgePort !== undefined) {
      const bridge = { node, device: master };
      return this.#isPortForwarding(device)
        ? this.#checkInterface(bridge, frame, () => this.#floodBridge(bridge, device, frame))
        : NOT_DELIVERED;
    }
    const macvlans = getMacvlans(node, device.index).filter((each) => isAddressedTo(each, frame));
    return mergeFloodedPaths([
      ...macvlans.map((each) => this.#receive({ node, device: each }, frame)),
      outer === undefined && isAddressedTo(device, frame) ? this.#options.onArrival(port) : NOT_DELIVERED,
    ]);
  }

  #isPortForwarding({ bridgePort }: NetworkDevice): boolean {
    return this.#options.ignoresState === true || bridgePort?.forwards === true;
  }

  /** Floods a frame that enters a bridge from a port, or from the bridge's own interface. */
  #floodBridge(bridge: DevicePort, entry: NetworkDevice, frame: TracedFrame): FrameDelivery {
    const { node, device } = bridge;
    const filtersVlans = 'filtersVlans' in device.type && device.type.filtersVlans;
    const bridgedVlan = filtersVlans ? applyVlanIngress(entry, frame.tags) : { vlan: 0, tags: frame.tags };
    if (bridgedVlan === undefined || this.loopBridge !== undefined) return NOT_DELIVERED;
    const key = `${formatDevicePort(bridge)} ${bridgedVlan.vlan} ${bridgedVlan.tags.join('.')}`;
    const { ignoresState = false } = this.#options;
    if (this.#bridgesOnPath.has(key)) {
      if (!ignoresState) this.loopBridge = formatDevicePort(bridge);
      return NOT_DELIVERED;
    }
    this.#bridgesOnPath.add(key);
    // A bridge does not forward frames for its own addresses, such as an anycast gateway that other nodes also have.
    const isLocal =
      !ignoresState && entry !== device && this.#findMacEntry(bridge, bridgedVlan.vlan, frame)?.isPermanent;
    const ports = getMembers(node, device).filter(
      (port) => isLocal !== true && this.#isPortForwarding(port) && canBridgeBetween(entry, port),
    );
    const paths = [...ports, ...(entry === device ? [] : [device])].map((exit) => {
      const tags = filtersVlans ? applyVlanEgress(exit, bridgedVlan) : bridgedVlan.tags;
      if (tags === undefined) return NOT_DELIVERED;
      const leaving = { ...frame, tags };
      if (exit === device) return this.#passUp(bridge, leaving);
      return withPossibleDrop(
        this.send({ node, device: exit }, leaving),
        this.#findMacTableProblem(bridge, bridgedVlan.vlan, exit, frame),
      );
    });
    // Redundant links look like loops when port states are ignored. Each bridge is then visited only once.
    if (!ignoresState) this.#bridgesOnPath.delete(key);
    return mergeFloodedPaths(paths);
  }

  /** Names the reason why a bridge may not send a frame to this port. */
  #findMacTableProblem(bridge: DevicePort, vlan: number, exit: NetworkDevice, frame: TracedFrame): string | undefined {
    if (this.#options.usesMacTables !== true || frame.destination === undefined) return undefined;
    if (!bridge.node.neighbors.isKnown) return `a MAC table that cannot be read (${formatDevicePort(bridge)})`;
    const entry = this.#findMacEntry(bridge, vlan, frame);
    if (entry === undefined || entry.index === exit.index) return undefined;
    return `a MAC table entry that points away from ${frame.destination} (${formatDevicePort(bridge)})`;
  }

  #findMacEntry({ node, device }: DevicePort, vlan: number, { destination }: TracedFrame): NeighborEntry | undefined {
    if (destination === undefined) return undefined;
    const key = macKey(device.index, vlan, destination);
    this.#options.dependencies.add(toDependencyKey(node.name, key));
    return node.neighbors.get(key);
  }
}

function isSameVxlan(a: Vxlan, b: Vxlan): boolean {
  return a.vni === b.vni && a.port === b.port && a.family === b.family;
}

export function formatDevicePort({ node, device }: DevicePort): string {
  return `${node.name}:${device.name}`;
}

function isAddressedTo({ mac }: NetworkDevice, { destination }: TracedFrame): boolean {
  return destination === undefined || destination === mac;
}

function getMembers({ devices }: NodeKernelState, { index }: NetworkDevice): readonly NetworkDevice[] {
  return devices.filter(({ master }) => master === index);
}

function getMacvlans({ devices }: NodeKernelState, lower: number): readonly NetworkDevice[] {
  return devices.filter(({ type }) => type.kind === 'macvlan' && type.lower === lower);
}

function canBridgeBetween(entry: NetworkDevice, exit: NetworkDevice): boolean {
  if (entry.bridgePort?.isIsolated === true && exit.bridgePort?.isIsolated === true) return false;
  return exit !== entry || entry.bridgePort?.hairpin === true;
}

import { isJsonEqual } from '../../../base/collections/is-json-equal.ts';
import {
  endpointName,
  isBridge,
  type Topology,
  type TopologyNode,
  type TopologyEndpoint,
} from '../../../model/topology/topology.ts';
import type { NetworkDevice, NodeNetwork } from '../../../base/net/node-network.ts';
import { ROUTE_TABLE } from '../../../base/net/route.ts';
import { directionKey } from '../../../model/desired-state/direction-state.ts';
import type { Obstacle } from '../../../model/desired-state/obstacle.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { NeighborTables } from './neighbor-tables.ts';
import { RouteTables } from './route-tables.ts';
import type { TunnelPaths } from './tunnel-paths.ts';

/** One direction of a link. */
export interface DirectedLink extends WireDirection {
  readonly from: TopologyEndpoint;
  readonly to: TopologyEndpoint;
}

/** An interface of a node. */
export interface DevicePort {
  readonly node: NodeKernelState;
  readonly device: NetworkDevice;
}

/** The last known kernel state of a node. */
export class NodeKernelState {
  readonly name: string;
  /** Whether the lab file defines the node as a switch. */
  readonly isSwitch: boolean;
  readonly routes: RouteTables = new RouteTables();
  readonly neighbors: NeighborTables = new NeighborTables();
  isReadable: boolean = false;
  network: NodeNetwork | undefined;

  constructor(node: TopologyNode) {
    this.name = node.name;
    this.isSwitch = isBridge(node);
  }

  get devices(): readonly NetworkDevice[] {
    return this.network?.devices ?? [];
  }

  findDevice(index: number): NetworkDevice | undefined {
    return this.devices.find((device) => device.index === index);
  }

  /** Returns the routing table for packets that arrive on an interface: the table of its VRF, or the main table. */
  getIngressTable({ master }: NetworkDevice): number {
    const type = this.findDevice(master)?.type;
    return type?.kind === 'vrf' ? type.table : ROUTE_TABLE.MAIN;
  }
}

/**
 * A model of the lab's network, for tracing packets: the nodes, the links, and the active link faults ("obstacles").
 */
export class LabNetwork {
  readonly nodes: ReadonlyMap<string, NodeKernelState>;
  readonly tunnels: TunnelPaths;
  readonly #linksByDirection = new Map<string, DirectedLink>();
  readonly #linksBySender = new Map<string, DirectedLink>();
  #obstacles: ReadonlyMap<string, Obstacle> = new Map();

  constructor({ nodes, links }: Topology, tunnels: TunnelPaths) {
    this.tunnels = tunnels;
    this.nodes = new Map(nodes.map((node) => [node.name, new NodeKernelState(node)]));
    const wires = links.flatMap(({ id, a, b }): DirectedLink[] => [
      { link: id, direction: 'a>b', from: a, to: b },
      { link: id, direction: 'b>a', from: b, to: a },
    ]);
    for (const wire of wires) {
      this.#linksByDirection.set(directionKey(wire), wire);
      this.#linksBySender.set(endpointName(wire.from), wire);
    }
  }

  getDirectedLink(direction: WireDirection): DirectedLink | undefined {
    return this.#linksByDirection.get(directionKey(direction));
  }

  getOutgoingLink({ node, device }: DevicePort): DirectedLink | undefined {
    return this.#linksBySender.get(`${node.name}:${device.name}`);
  }

  getObstacle(direction: WireDirection): Obstacle | undefined {
    return this.#obstacles.get(directionKey(direction));
  }

  /** Replaces the active link faults. Returns the sending node of each link direction whose faults have changed. */
  setObstacles(obstacles: readonly Obstacle[]): readonly string[] {
    const [before, after] = [this.#obstacles, new Map(obstacles.map((each) => [directionKey(each), each]))];
    this.#obstacles = after;
    return [...new Set([...before.keys(), ...after.keys()])]
      .filter((key) => !isJsonEqual(before.get(key), after.get(key)))
      .flatMap((key) => this.#linksByDirection.get(key)?.from.node ?? []);
  }

  /** Returns whether none of a node's links has carrier, because it is off or unplugged. */
  isIsolated(node: NodeKernelState): boolean {
    return !node.devices.some((device) => device.isUp && this.getOutgoingLink({ node, device }) !== undefined);
  }
}

import { appendTo } from '../../../base/collections/maps.ts';
import { formatFaultName } from '../../../plugins/fault/fault-name.ts';
import {
  findPossibleRelays,
  type PartitionRelays,
  type PossibleRelay,
} from '../../../plugins/fault/partition/partition-relays.ts';
import type { PartitionParams } from '../../../plugins/fault/partition/partition.ts';
import { isPoweredOff, type StartedLab } from '../../../lab/drivers/lab.ts';
import {
  countRoutedPackets,
  findTunnel,
  hasEncapsulatingRoute,
  listRedirectedConnections,
} from '../../../base/linux/netlink/forwarding.ts';
import { withNetlink } from '../../../base/linux/netlink/socket.ts';
import { ForwardedFlows } from '../../../base/linux/nftables/forwarded-flows.ts';
import { decodeAddress, dumpAddressesRequest } from '../../../base/linux/rtnetlink/address.ts';
import type { PlannedStep } from '../../plan/plan.ts';
import type { StepChange } from './boundaries.ts';

/** Shorter than the 10 s for which conntrack keeps a closed TCP connection. */
const INSPECTION_PERIOD_MS = 5000;

/**
 * Finds a node that may carry packets around a partition. Link rules recognize a routed packet, but not one that a
 * tunnel, MPLS or NAT has changed. So this class reads the kernel state of the nodes on no side while the fault is active.
 */
export class RelayMonitor {
  readonly #steps = new Map<string, Pick<PlannedStep, 'id' | 'faults'>>();
  readonly #watches = new Map<string, PartitionWatch>();
  #lab: StartedLab | undefined;

  add(steps: readonly PlannedStep[]): void {
    for (const step of steps) this.#steps.set(step.id, step);
  }

  onReady(lab: StartedLab): void {
    this.#lab = lab;
  }

  onStepChange({ step: id, edge, placed }: StepChange): void {
    // The sides of a partition may be selected when the step starts.
    if (placed !== undefined) this.#steps.set(id, placed);
    const step = this.#steps.get(id);
    if (step === undefined || this.#lab === undefined) return;
    for (const [index, { kind, params }] of step.faults.entries()) {
      if (kind !== 'partition') continue;
      const name = formatFaultName(step, index);
      const watch =
        this.#watches.get(name) ??
        new PartitionWatch(this.#lab, findPossibleRelays(params as PartitionParams, this.#lab.topology));
      this.#watches.set(name, watch);
      if (edge === 'on') watch.start();
      if (edge === 'off') watch.stop();
    }
  }

  /** Returns the first finding for a fault, such as 'hub has the tunnel interface vx0'. */
  getFinding(fault: string): string | undefined {
    return this.#watches.get(fault)?.finding;
  }
}

class PartitionWatch {
  finding: string | undefined;
  readonly #lab: StartedLab;
  readonly #partition: PartitionRelays;
  readonly #routedCounts = new Map<string, number>();
  readonly #flows = new Map<string, ForwardedFlows>();
  #timer: NodeJS.Timeout | undefined;

  constructor(lab: StartedLab, partition: PartitionRelays) {
    this.#lab = lab;
    this.#partition = partition;
  }

  start(): void {
    if (this.#partition.relays.length === 0) return;
    this.#routedCounts.clear();
    this.#inspectAll();
    this.#timer ??= setInterval(() => {
      this.#inspectAll();
    }, INSPECTION_PERIOD_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#inspectAll();
    for (const flows of this.#flows.values()) flows.close();
    this.#flows.clear();
  }

  #inspectAll(): void {
    for (const relay of this.#partition.relays) {
      if (this.finding !== undefined) return;
      try {
        const reason = this.#inspect(relay);
        if (reason !== undefined) this.finding = `${relay.name} ${reason}`;
      } catch (error) {
        this.finding = `${relay.name} could not be inspected (${String(error)})`;
      }
    }
  }

  #inspect(relay: PossibleRelay): string | undefined {
    const { name, isSwitch } = relay;
    if (this.#lab.node(name).topology.vendor !== undefined)
      return 'is a vendor node, whose forwarding chaos cannot inspect';
    const tunnel = this.#read(name, findTunnel);
    // Link rules follow a frame through tunnels between switches, so only a tunnel to a host matters there.
    const hasTunnel = (host: string): boolean => this.#read(host, findTunnel) !== undefined;
    if (tunnel !== undefined && (!isSwitch || this.#partition.hosts.some(hasTunnel))) return `has ${tunnel}`;
    if (this.#read(name, hasEncapsulatingRoute) === true) return 'has MPLS or tunnel routes';
    return this.#findRedirection(name) ?? this.#findRouting(relay);
  }

  #findRedirection(relay: string): string | undefined {
    const connections = this.#read(relay, listRedirectedConnections) ?? [];
    const crossing = this.#findCrossing(
      relay,
      connections.map(({ client, server }) => [client, server]),
    );
    return crossing && `has a NAT entry ${crossing}`;
  }

  /** Describes the first pair of addresses that belong to separated nodes, as 'from 10.0.0.1 to 10.0.0.2'. */
  #findCrossing(relay: string, pairs: readonly (readonly [string, string])[]): string | undefined {
    if (pairs.length === 0) return undefined;
    const { hosts, areSeparated } = this.#partition;
    const owners = new Map<string, string[]>();
    for (const host of hosts) for (const address of this.#listAddresses(host)) appendTo(owners, address, host);
    // A connection that ends in the node itself, as with a proxy, does not cross.
    for (const address of this.#listAddresses(relay)) owners.delete(address);
    const crossing = pairs.find(([client, server]) =>
      owners.get(client)?.some((from) => owners.get(server)?.some((to) => areSeparated(from, to))),
    );
    return crossing && `from ${crossing[0]} to ${crossing[1]}`;
  }

  /**
   * In an existing lab, link rules do not recognize routed packets either. No link rule blocks the path through an
   * application container that routes between two networks.
   */
  #findRouting({ name, isSwitch, hasOneLink }: PossibleRelay): string | undefined {
    const isVendor = (host: string): boolean => this.#lab.node(host).topology.vendor !== undefined;
    if (this.#lab.topology.attached === undefined) {
      if (this.#lab.node(name).status === undefined || hasOneLink) return undefined;
    } else if (!isSwitch && !hasOneLink && !this.#partition.hosts.some(isVendor)) {
      // A gateway also routes to other networks, so the addresses decide. Those of a vendor node are unknown.
      const flows = this.#read(name, () => this.#flows.getOrInsertComputed(name, () => new ForwardedFlows()).list());
      const crossing = this.#findCrossing(name, flows ?? []);
      return crossing && `routed packets ${crossing}`;
    }
    const count = this.#read(name, countRoutedPackets) ?? 0;
    const previous = this.#routedCounts.get(name) ?? count;
    this.#routedCounts.set(name, count);
    // A restart resets the counter.
    return count !== previous && count > 0 ? 'routed packets during the fault' : undefined;
  }

  #listAddresses(node: string): readonly string[] {
    const messages = this.#read(node, () =>
      withNetlink((socket) => socket.dump(dumpAddressesRequest(), decodeAddress)),
    );
    return (messages ?? []).map(({ address }) => address.replace(/\/\d+$/u, ''));
  }

  #read<T>(name: string, body: () => T): T | undefined {
    const node = this.#lab.node(name);
    return isPoweredOff(node) ? undefined : node.inNet(body);
  }
}

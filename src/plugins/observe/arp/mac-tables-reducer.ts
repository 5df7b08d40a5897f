import type { Topology, TopologyEndpoint } from '../../../model/topology/topology.ts';
import { summarizeNames } from '../aggregate-signal.ts';
import { setMembership } from '../set-membership.ts';
import type { NeighborEntry } from '../tables/neighbor-entries.ts';
import { getPortNames } from '../topology-queries.ts';
import { withMonotonicTime, type LinkObservation, type SetSignal } from '../observations.ts';
import { instancePath, splitSignalPath } from '../signal-path.ts';
import type { TableEntry, TableReducer } from '../tables/table-mirror.ts';
import { resolveTrackedMac, getArpSwitches, type ArpParams } from './arp.ts';

/** A Linux bridge. Its VLAN filtering decides which entries of its MAC table it uses. */
export interface BridgeEntry extends TableEntry {
  readonly index: number;
  readonly filtersVlans: boolean;
}

interface SwitchMacState {
  readonly node: string;
  /** The interfaces that are link endpoints. */
  readonly linkInterfaces: ReadonlySet<string>;
  /** The names of these interfaces, by ifindex. */
  readonly portNames: Map<number, string>;
  /** All entries that the kernel lists, by key. */
  readonly entries: Map<string, NeighborEntry>;
  /** The ifindexes of the bridges that filter VLANs. */
  readonly vlanFilteringBridges: Set<number>;
  /** The port ifindex of each entry in use, by MAC address and then by key. An address has one entry per VLAN. */
  readonly portsByMac: Map<string, Map<string, number>>;
  /** The number of times that a MAC address moved to another port. Null if some moves may have been missed. */
  moveCount: number | null;
  isKnown: boolean;
  /** False for Open vSwitch, whose MAC table the kernel does not list. Reporting an empty table would be wrong. */
  isLinuxBridge: boolean;
}

/**
 * Adds, updates or removes an entry in the table of entries that the bridge really uses. The kernel copies an entry
 * without a VLAN to each VLAN of its port. A bridge that filters VLANs uses only the entries with a VLAN. Any other
 * bridge uses only the entries without a VLAN.
 */
function applyMacEntry(state: SwitchMacState, { key, mac, index, bridge, vlan, present }: NeighborEntry): void {
  const isUsed = present && state.vlanFilteringBridges.has(bridge) === (vlan !== 0);
  const ports = state.portsByMac.get(mac) ?? new Map<string, number>();
  const hasMoved = isUsed && (ports.get(key) ?? index) !== index;
  if (hasMoved && state.moveCount !== null) state.moveCount += 1;
  if (isUsed) ports.set(key, index);
  else ports.delete(key);
  if (ports.size > 0) state.portsByMac.set(mac, ports);
  else state.portsByMac.delete(mac);
}

/** Turns the MAC tables of switches into signals. */
export class MacTablesReducer implements TableReducer<NeighborEntry> {
  readonly #id: string;
  readonly #setSignal: SetSignal;
  readonly #switches = new Map<string, SwitchMacState>();
  readonly #trackedEndpoint: TopologyEndpoint | undefined;
  #trackedMac: string | undefined;
  /** Whether an interface or a MAC table has had the tracked address. */
  #wasTrackedMacSeen = false;

  constructor(id: string, params: ArpParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#setSignal = withMonotonicTime(set);
    const tracked = resolveTrackedMac(params, topology);
    this.#trackedEndpoint = typeof tracked === 'string' ? undefined : tracked;
    this.#trackedMac = typeof tracked === 'string' ? tracked : tracked?.mac;
    for (const node of getArpSwitches(params, topology)) {
      this.#switches.set(node, {
        node,
        linkInterfaces: new Set(getPortNames(topology, node)),
        portNames: new Map(),
        entries: new Map(),
        vlanFilteringBridges: new Set(),
        portsByMac: new Map(),
        moveCount: 0,
        isKnown: false,
        isLinuxBridge: false,
      });
    }
  }

  onLink({ node, interface: name, ifindex, mac, gone, portState, tNs }: LinkObservation): void {
    if (gone) return;
    if (this.#trackedEndpoint?.node === node && this.#trackedEndpoint.interface === name) {
      this.#trackedMac = mac;
      for (const each of this.#switches.values()) this.#publish(each, tNs);
    }
    this.#wasTrackedMacSeen ||= mac === this.#trackedMac;
    this.#updateSwitch(node, tNs, (state) => {
      if (state.linkInterfaces.has(name)) state.portNames.set(ifindex, name);
      state.isLinuxBridge ||= portState !== null;
    });
  }

  onEntry(node: string, entry: NeighborEntry, tNs: number): void {
    if (entry.address !== null) return;
    this.#wasTrackedMacSeen ||= entry.mac === this.#trackedMac;
    this.#updateSwitch(node, tNs, (state) => {
      if (entry.present) state.entries.set(entry.key, entry);
      else state.entries.delete(entry.key);
      applyMacEntry(state, entry);
    });
  }

  onBridge(node: string, { index, filtersVlans, present }: BridgeEntry, tNs: number): void {
    const isFiltering = present && filtersVlans;
    this.#updateSwitch(node, tNs, (state) => {
      if (state.vlanFilteringBridges.has(index) === isFiltering) return;
      setMembership(state.vlanFilteringBridges, index, isFiltering);
      for (const entry of state.entries.values()) applyMacEntry(state, entry);
    });
  }

  onSynced(node: string, tNs: number): void {
    this.#updateSwitch(node, tNs, (state) => {
      state.isKnown = true;
    });
  }

  onOutOfSync(node: string, tNs: number): void {
    this.#updateSwitch(node, tNs, (state) => {
      state.isKnown = false;
      state.moveCount = null;
    });
  }

  explainAbsence(path: string): string | undefined {
    const isAbsent = splitSignalPath(path)[0] === 'port' && !this.#wasTrackedMacSeen;
    return isAbsent ? `no interface or switch ever had the address ${this.#trackedMac ?? ''}` : undefined;
  }

  #updateSwitch(node: string, tNs: number, change: (state: SwitchMacState) => void): void {
    const state = this.#switches.get(node);
    if (state === undefined) return;
    change(state);
    this.#publish(state, tNs);
  }

  #publish({ node, portsByMac, portNames, moveCount, isKnown, isLinuxBridge }: SwitchMacState, tNs: number): void {
    const setSignal = (name: string, value: number | string | null): void => {
      this.#setSignal(instancePath(`${this.#id}.${name}`, node), isKnown && isLinuxBridge ? value : null, tNs);
    };
    setSignal('macs', portsByMac.size);
    setSignal('mac-moves', moveCount);
    if (this.#trackedMac === undefined) return;
    const ports = [...(portsByMac.get(this.#trackedMac)?.values() ?? [])];
    setSignal('port', summarizeNames(ports.map((index) => portNames.get(index) ?? 'other')));
  }
}

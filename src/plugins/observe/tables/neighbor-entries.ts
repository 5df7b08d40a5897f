import type { NeighborMessage } from '../../../base/net/neighbor-message.ts';
import type { TableEntry } from './table-mirror.ts';

/** An entry in a node's neighbor cache, or in the MAC table of one of its bridges. */
export type NeighborEntry = NeighborMessage & TableEntry;

export function neighborKey(ifindex: number, address: string): string {
  return `${ifindex} ${address}`;
}

/** Returns the key of a MAC table entry. `vlan` is 0 for a bridge without VLAN filtering. */
export function macKey(bridge: number, vlan: number, mac: string): string {
  return `${bridge} ${vlan} ${mac}`;
}

/** The MAC address of the VXLAN entries that apply to all addresses without an entry. */
export const FLOOD_MAC = '00:00:00:00:00:00';

/** Returns the key of the remote endpoints to which a VXLAN interface sends the frames for a MAC address. */
export function remotesKey(ifindex: number, mac: string): string {
  return `${ifindex} remotes ${mac}`;
}

/** Like `toNeighborEntries`, but includes the entries of VXLAN interfaces. */
export function toForwardingEntries(message: Omit<NeighborEntry, 'key'>): readonly NeighborEntry[] {
  const { index, mac, remote } = message;
  if (remote === undefined) return toNeighborEntries(message);
  // Only the flood list has several endpoints. The kernel replaces a unicast entry without announcing a deletion.
  return [{ ...message, key: `${remotesKey(index, mac)} ${mac === FLOOD_MAC ? remote : ''}` }];
}

/** Converts a netlink neighbor message. An unresolved neighbor counts as absent. */
export function toNeighborEntries(message: Omit<NeighborEntry, 'key'>): readonly NeighborEntry[] {
  const { address, index, mac, bridge, vlan, present } = message;
  // An interface's own list of MAC addresses is not a MAC table.
  if (address === null && bridge === 0) return [];
  const key = address === null ? macKey(bridge, vlan, mac) : neighborKey(index, address);
  return [{ ...message, key, present: present && mac !== '' }];
}

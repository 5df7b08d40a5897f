/** The new state of an entry in a neighbor cache or a bridge's MAC table. */
export interface NeighborMessage {
  /** The interface of a neighbor entry, or the port of a bridge entry. */
  readonly index: number;
  /** For example '10.0.0.1' or 'fd00::1'. Null for a bridge entry. */
  readonly address: string | null;
  /** Empty if the address is unresolved. */
  readonly mac: string;
  /** The VLAN of an entry in a VLAN-filtering bridge, otherwise 0. */
  readonly vlan: number;
  /** The index of the bridge that has the entry, otherwise 0. */
  readonly bridge: number;
  /**
   * For a bridge entry, true means that the MAC address is local to the bridge. For other entries, it means that
   * received packets never change the entry.
   */
  readonly isPermanent: boolean;
  /**
   * Set for an entry of a VXLAN interface: the address of the remote endpoint. Null if the entry uses a next-hop group,
   * or has its own port or VNI.
   */
  readonly remote?: string | null;
  /** False if the entry was deleted. */
  readonly present: boolean;
}

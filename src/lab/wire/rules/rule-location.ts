/** The table and hook that hold a direction's fault rules. */
export interface RuleLocation {
  /** A table of the netdev family. */
  readonly table: string;
  /** With ingress, rules see a frame as it arrives from a node. With egress, they see it as it leaves the node. */
  readonly hook: 'ingress' | 'egress';
  /**
   * True if the table has the nftables `owner` flag. Such a table is deleted when its process exits, and other
   * processes cannot change it.
   */
  readonly isOwned: boolean;
}

export const LINK_NAMESPACE_RULES: RuleLocation = { table: 'faults', hook: 'ingress', isOwned: false };
/** The location in a node of an existing lab. */
export const NODE_RULES: RuleLocation = { table: 'chaos', hook: 'egress', isOwned: true };

/** Where the rules of a direction stand, and what follows from that. */
export interface RuleLocation {
  /** of family netdev */
  readonly table: string;
  /** a frame is seen as it comes in from a node, or as it leaves one */
  readonly hook: 'ingress' | 'egress';
  /** it ends with the process that made it, and nobody else can change it */
  readonly isOwned: boolean;
}

/** Table `faults` of the wire room. */
export const LINK_NAMESPACE_RULES: RuleLocation = {
  table: 'faults',
  hook: 'ingress',
  isOwned: false,
};
/** In a node of a lab that runs already. */
export const NODE_RULES: RuleLocation = { table: 'chaos', hook: 'egress', isOwned: true };

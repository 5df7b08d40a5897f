/** A route of a node's kernel, as the wire room reports it and observers read it. */
export interface Route {
  /**
   * deny: a rule discards it, whatever more specific routes there are. other: it takes more than its next hops to say where
   * it leads (labels, segments, a source).
   */
  readonly action: 'forward' | 'discard' | 'deny' | 'throw' | 'other';
  /** those that the kernel uses */
  readonly hops: readonly NextHop[];
}

export interface NextHop {
  readonly ifindex: number;
  /** null: the destination is on the link */
  readonly gateway: string | null;
}

/** What has changed in the main table of a node; the first of a node has all of it. */
export interface RoutesSeen {
  readonly tNs: number;
  readonly node: string;
  /** policy-routed: rules may send packets to other tables */
  readonly state: 'read' | 'policy-routed' | 'unreadable';
  /** the best route of each prefix, in the order of events; null: it has none */
  readonly changes: readonly (readonly [prefix: string, route: Route | null])[];
}

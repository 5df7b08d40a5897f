export type RoutingProtocol = 'ospf' | 'ospf6' | 'isis' | 'bgp' | 'bfd' | 'zebra';

/**
 * detected: a neighbour or session went, or came fully up. flooded: news (LSA, LSP, UPDATE) was made or taken in.
 * computed: SPF or the choice of best paths ran. in-zebra: zebra was handed a route, or its withdrawal.
 */
export type RoutingStage = 'detected' | 'flooded' | 'computed' | 'in-zebra';

/** What a routing daemon did on the way from a change of the network to new routes, by its own word. */
export interface RoutingStep {
  readonly type: 'routing-step';
  readonly node: string;
  readonly protocol: RoutingProtocol;
  readonly stage: RoutingStage;
  /** for people: 'neighbour 10.0.0.2 on eth1 went: dead interval over' */
  readonly what: string;
  /** the daemon's own time stamp */
  readonly since: number;
}

/** The timers that decide how fast a daemon converges, as it has them in force. */
export interface RoutingTimers {
  readonly type: 'routing-timers';
  readonly node: string;
  readonly protocol: RoutingProtocol;
  /** name: 'hello', 'dead', 'SPF delay', ...; one that differs among interfaces or sessions is there once for each value */
  readonly timers: readonly { readonly name: string; readonly valueNs: number }[];
}

/** Routes of a node that were added, removed or changed, in order. A node's first event lists its initial routes. */
export interface RoutesChanged {
  readonly type: 'routes-changed';
  readonly observer: string;
  readonly node: string;
  /** via: '10.0.12.2 eth1, 10.0.13.2 eth2', 'eth1', 'discard'; null: they are gone */
  readonly routes: readonly {
    readonly via: string | null;
    readonly prefixes: readonly string[];
    /** The number of the routing table. It is absent for the main table. */
    readonly table?: number;
  }[];
}

/** The address that the packets of a probe are sent to: routes for it are the flow's. */
export interface FlowStarted {
  readonly type: 'flow-started';
  readonly probe: string;
  readonly address: string;
}

/** Packets of a probe that came twice, or after a later one: when the first and the last of them arrived. */
export interface FlowDisordered {
  readonly type: 'flow-disordered';
  readonly probe: string;
  readonly count: number;
  readonly from: number;
  readonly to: number;
}

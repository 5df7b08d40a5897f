import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import { anyName, number, text, texts } from './event-fields.ts';
import type { RoutingProtocol } from './routing-protocols.ts';

/**
 * A stage of routing convergence.
 * - detected: a neighbor or session went down, or came fully up
 * - flooded: an update (LSA, LSP or UPDATE) was originated or received
 * - computed: SPF or best-path selection ran
 * - in-zebra: zebra received a route or its withdrawal
 */
const routingStageSchema = z.enum(['detected', 'flooded', 'computed', 'in-zebra']);
export type RoutingStage = Stored<typeof routingStageSchema>;

/** One convergence step, as reported by a routing daemon. */
export const routingStepSchema = z.object({
  type: z.literal('routing-step'),
  node: text,
  protocol: anyName<RoutingProtocol>(),
  stage: routingStageSchema,
  /** A description for the user, such as why a neighbor went down. */
  what: text,
  /** The daemon's timestamp. */
  since: number,
});
export type RoutingStep = Stored<typeof routingStepSchema>;

/** The active timers that determine how fast a daemon converges. */
export const routingTimersSchema = z.object({
  type: z.literal('routing-timers'),
  node: text,
  protocol: anyName<RoutingProtocol>(),
  /**
   * Names are 'hello', 'dead', 'SPF delay' and so on. A timer that differs between interfaces or sessions appears once
   * per value.
   */
  timers: z.array(z.object({ name: text, valueNs: number })),
});
export type RoutingTimers = Stored<typeof routingTimersSchema>;

/** Routes of a node that were added, removed or changed, in order. A node's first event lists its initial routes. */
export const routesChangedSchema = z.object({
  type: z.literal('routes-changed'),
  observer: text,
  node: text,
  /**
   * The changed prefixes, grouped by next hop. `via` is the next hop, such as '10.0.12.2 eth1, 10.0.13.2 eth2', 'eth1'
   * or 'discard'. Null means that the routes were removed.
   */
  routes: z.array(
    z.object({
      via: text.nullable(),
      prefixes: texts,
      /** The number of the routing table. It is absent for the main table. */
      table: number.exactOptional(),
    }),
  ),
});
export type RoutesChanged = Stored<typeof routesChangedSchema>;

/** Records a probe's destination address, which identifies the routes that its flow uses. */
export const flowStartedSchema = z.object({ type: z.literal('flow-started'), probe: text, address: text });

/**
 * Packets of a probe were duplicated or reordered. `from` and `to` are the arrival times of the first and the last such
 * packet.
 */
export const flowDisorderedSchema = z.object({
  type: z.literal('flow-disordered'),
  probe: text,
  count: number,
  from: number,
  to: number,
});
export type FlowDisordered = Stored<typeof flowDisorderedSchema>;

const inventoryRouteSchema = z.object({
  table: number,
  prefix: text,
  /** The next hops, such as 'eth1 10.0.12.2' or 'eth1', or an action such as 'discard'. Empty for a removed route. */
  via: texts,
});
export type InventoryRoute = Stored<typeof inventoryRouteSchema>;

/** A change of a node's addresses, MTUs or routes, or its first advertisement for a VRRP group. */
export const inventoryEventSchema = z.object({
  type: z.literal('inventory'),
  observer: text,
  node: text,
  /** All addresses of the node, with their prefix lengths. Absent if they have not changed. */
  addresses: z.array(z.object({ interface: text, address: text })).exactOptional(),
  /** The MTU of each interface that can carry traffic to other nodes. Absent if none has changed. */
  mtus: z.record(z.string(), number).exactOptional(),
  /** The interfaces whose paths the routes do not show. Absent if they have not changed. */
  lowerLayers: z
    .object({
      /** The sending members of each bond that spreads flows or packets over them. */
      bonds: z.record(z.string(), texts),
      /** The VXLAN interfaces that have a fixed source address. */
      tunnels: z.array(z.object({ vni: number, local: text })),
    })
    .exactOptional(),
  /** The routes that have changed. */
  routes: z.array(inventoryRouteSchema).exactOptional(),
  vrrp: z.object({ group: number, addresses: texts, intervalMs: number }).exactOptional(),
});
export type InventoryEvent = Stored<typeof inventoryEventSchema>;

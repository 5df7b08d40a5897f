import type { ProtocolClass } from '../desired-state/desired-effect.ts';
import { getOwn } from '../../base/collections/maps.ts';

/** What plans, reports, hunts and reviews know about a routing protocol. */
export interface RoutingProtocolFacts {
  readonly title: string;
  /** The protocol's word for the relation between two routers. */
  readonly relation: 'adjacency' | 'session';
  /** The states of a working relation, starting with the final one. */
  readonly upStates: readonly [string, ...string[]];
  /** `id` names the observer in a generated scenario, and `count` is its signal for the number of working relations. */
  readonly observer: { readonly id: string; readonly kind: string; readonly params?: object; readonly count: string };
  readonly frameClasses: readonly ProtocolClass[];
  /** FRR's daemon, its default time to detect a silent neighbor, and the interval at which it refreshes its state. */
  readonly frr: { readonly daemon: string; readonly detectS: number; readonly refreshS?: number };
}

export type ObservedProtocol = 'ospf' | 'ospf6' | 'isis' | 'bgp' | 'bfd';

/** The source of a routing event. zebra installs the routes of all of FRR's protocols. */
export type RoutingProtocol = ObservedProtocol | 'zebra';

export const ROUTING_PROTOCOLS: Readonly<Record<ObservedProtocol, RoutingProtocolFacts>> = {
  ospf: {
    title: 'OSPF',
    relation: 'adjacency',
    upStates: ['full', 'two-way'],
    observer: { id: 'ospf', kind: 'ospf', count: 'neighbors' },
    frameClasses: ['ospf', 'ospf-hello'],
    frr: { daemon: 'ospfd', detectS: 40, refreshS: 1800 },
  },
  ospf6: {
    title: 'OSPFv3',
    relation: 'adjacency',
    upStates: ['full', 'two-way'],
    observer: { id: 'ospf3', kind: 'ospf', params: { version: 3 }, count: 'neighbors' },
    frameClasses: ['ospf', 'ospf-hello'],
    frr: { daemon: 'ospf6d', detectS: 40, refreshS: 1800 },
  },
  isis: {
    title: 'IS-IS',
    relation: 'adjacency',
    upStates: ['up'],
    observer: { id: 'isis', kind: 'isis', count: 'neighbors' },
    frameClasses: ['isis'],
    frr: { daemon: 'isisd', detectS: 30, refreshS: 900 },
  },
  bgp: {
    title: 'BGP',
    relation: 'session',
    upStates: ['established'],
    observer: { id: 'bgp', kind: 'bgp', count: 'sessions' },
    frameClasses: ['bgp'],
    frr: { daemon: 'bgpd', detectS: 180 },
  },
  bfd: {
    title: 'BFD',
    relation: 'session',
    upStates: ['up'],
    observer: { id: 'bfd', kind: 'bfd', count: 'sessions' },
    frameClasses: ['bfd'],
    frr: { daemon: 'bfdd', detectS: 1 },
  },
};

export const routingProtocols: readonly RoutingProtocolFacts[] = Object.values(ROUTING_PROTOCOLS);

/** Returns a name such as 'IS-IS'. An unknown protocol from a stored run keeps its own name. */
export function getProtocolTitle(protocol: string): string {
  return getOwn(ROUTING_PROTOCOLS, protocol)?.title ?? protocol;
}

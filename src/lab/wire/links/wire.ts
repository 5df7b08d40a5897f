import type { Direction } from '../../../model/desired-state/desired-effect.ts';
import type { NetnsHandle } from './netns-handle.ts';
import type { WireEndSpec, WireSpec } from '../link-namespace.ts';

export type WireSide = 'a' | 'b';

/** The first interface index for wires. Interfaces that nodes create count from 1. */
const FIRST_IFINDEX = 1000;

/**
 * One end of a wire: the veth pair `node:interface = w1a`. Both interfaces have indexes that are unique in the lab,
 * because carrier events are 0.7 s late if the ends of a veth pair share an index. For a direct wire, which bypasses
 * the link namespace, the end is the node's interface itself.
 */
export interface WireEnd {
  readonly side: WireSide;
  /** The device in the link namespace, such as 'w1a'. For a direct wire, it only names chains and counters. */
  readonly device: string;
  /** The device's index in its namespace. It changes only if another tool recreates the device. */
  deviceIfindex: number;
  /** Set when the qdisc tree has moved to an ifb device (see `Transmitter`). */
  ifbIndex?: number;
  /** For a direct wire, the interface's original queue length. The kernel changes it when a qdisc tree is installed. */
  queueLength: number;
  /** The namespace in which faults apply to frames that enter here. A node gets a new one when it boots. */
  netns: NetnsHandle;
  /** The index of the node's interface. If another tool created the pair, it is unique only within the node. */
  nodeIfindex: number;
  spec: WireEndSpec;
  nsid: number;
  /** True if the veth pair, its chains and its qdiscs exist. For a direct wire, false while the node is off. */
  isBuilt: boolean;
  /** How often the device was created. A new device has the default tree, and no sockets are bound to it. */
  buildCount: number;
  /** True if the device in the link namespace is admin-up. */
  isAdminUp: boolean;
  /** True while a fault removes this end's carrier. */
  isCarrierLost: boolean;
  /** True while a move sends the frames of this end to another link. */
  isRedirected: boolean;
}

/**
 * The implementation of one link of the topology. It normally consists of two veth pairs, one from each node into the
 * link namespace, where nftables rules and qdiscs forward and impair the frames.
 */
export interface Wire {
  readonly link: string;
  /** Counts from 1, in the order of the lab's links. */
  readonly number: number;
  /** For example 'w1'. */
  readonly name: string;
  spec: WireSpec;
  readonly ends: Readonly<Record<WireSide, WireEnd>>;
}

/** A wire end together with its wire. */
export interface WireEndpoint {
  readonly wire: Wire;
  readonly end: WireEnd;
}

export function createWire(spec: WireSpec, number: number, getNetns: (end: WireEndSpec) => NetnsHandle): Wire {
  const name = `w${number}`;
  const first = FIRST_IFINDEX + 4 * (number - 1);
  const end = (side: WireSide, deviceIfindex: number, nodeIfindex: number): WireEnd => ({
    side,
    device: name + side,
    deviceIfindex,
    nodeIfindex,
    queueLength: 0,
    netns: getNetns(spec[side]),
    spec: spec[side],
    nsid: -1,
    isBuilt: false,
    buildCount: 0,
    isAdminUp: false,
    isCarrierLost: false,
    isRedirected: false,
  });
  const ends = { a: end('a', first + 1, first), b: end('b', first + 2, first + 3) };
  return { link: spec.link, number, name, spec, ends };
}

export function otherSide(side: WireSide): WireSide {
  return side === 'a' ? 'b' : 'a';
}

/** Returns the end at which the frames of a direction enter the wire. */
export function getIngressEnd(wire: Wire, direction: Direction): WireEnd {
  return direction === 'a>b' ? wire.ends.a : wire.ends.b;
}

export function getEgressEnd(wire: Wire, direction: Direction): WireEnd {
  return direction === 'a>b' ? wire.ends.b : wire.ends.a;
}

/** Returns the end whose device has the direction's qdisc tree. */
export function getQdiscEnd(wire: Wire, direction: Direction): WireEnd {
  return isDirectWire(wire) ? getIngressEnd(wire, direction) : getEgressEnd(wire, direction);
}

/**
 * Returns true if the wire connects two nodes without passing through the link namespace, as the links of an existing
 * lab do.
 */
export function isDirectWire({ spec }: Wire): boolean {
  return spec.isDirect === true;
}

/** Returns the end of a direct wire that goes down for a carrier loss. */
export function getShutdownEnd({ ends, spec }: Wire): WireEnd {
  return ends[spec.shutdownSide ?? 'a'];
}

export function hasPermanentDelay({ spec }: Wire): boolean {
  return spec.properties?.delayNs !== undefined;
}

/**
 * Returns the rate from which frames get their transmission time, or 0 if neither the lab file nor a fault sets one. A
 * fault can only lower the link's rate.
 */
export function getLineRate({ spec }: Wire, faultRateBitPerSec: number): number {
  if (faultRateBitPerSec > 0) return Math.min(faultRateBitPerSec, spec.rateBitPerSec);
  return spec.hasRate === true ? spec.rateBitPerSec : 0;
}

/** Returns the indexes of the devices that can hold frames on their way out of this end. */
export function listQueueDevices({ deviceIfindex, ifbIndex }: WireEnd): readonly number[] {
  return ifbIndex === undefined ? [deviceIfindex] : [ifbIndex, deviceIfindex];
}

/** Identifies an end's current device, for sockets that are bound to it. */
export function getDeviceKey({ device, buildCount }: WireEnd): string {
  return `${device} ${buildCount}`;
}

export function bothEnds(wire: Wire): readonly WireEnd[] {
  return [wire.ends.a, wire.ends.b];
}

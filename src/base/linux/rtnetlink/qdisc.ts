import type { NetlinkSocket } from '../netlink/socket.ts';
import {
  NLM_F,
  U32_MAX,
  attribute,
  decodeAttributes,
  decodeCString,
  encodeCString,
  encodeU32,
  type NetlinkMessage,
  type NetlinkRequest,
} from '../netlink/message.ts';

/**
 * Builds rtnetlink requests for queueing disciplines (qdiscs) and decodes the replies. The caller sends the requests.
 * See tc(8), linux/rtnetlink.h, linux/pkt_sched.h and linux/gen_stats.h.
 */

const RTM_QDISC = { NEW: 36, DEL: 37, GET: 38 } as const;
const TCA = { KIND: 1, OPTIONS: 2, STATS2: 7 } as const;
const TCA_STATS = { BASIC: 1, QUEUE: 3, PKT64: 8 } as const;
const TCA_TBF = { PARMS: 1, RATE64: 4, BURST: 6 } as const;
const RTM_NEWTCLASS = 40;
const TCA_HTB = { PARMS: 1, INIT: 2, RATE64: 6, CEIL64: 7 } as const;
const NS_PER_TICK = 64;
const LINK_LAYER_ETHERNET = 1;

export const TC_ROOT = 0xffffffff;

/** Combines a major and a minor number. For example, `1:1` in the hexadecimal notation of tc(8) is 0x10001. */
export function classId(major: number, minor: number): number {
  return major * 0x10000 + minor;
}

/** Identifies a qdisc. `parent` is a class of another qdisc, or `TC_ROOT`. */
export interface QdiscLocation {
  readonly ifindex: number;
  readonly handle: number;
  readonly parent: number;
}

/** A qdisc's kind, and its options as that kind's struct or attributes. */
export interface QdiscSpec {
  readonly kind: string;
  readonly options: Buffer;
}

/** Encodes a struct tcmsg. */
export function tcHeader(location: QdiscLocation): Buffer {
  const out = Buffer.alloc(20);
  out.writeInt32LE(location.ifindex, 4);
  out.writeUInt32LE(location.handle >>> 0, 8);
  out.writeUInt32LE(location.parent >>> 0, 12);
  return out;
}

function formatLocation(location: QdiscLocation): string {
  return `${(location.handle >>> 16).toString(16)}: on interface ${location.ifindex}`;
}

function buildQdiscRequest(verb: string, flags: number, location: QdiscLocation, qdisc: QdiscSpec): NetlinkRequest {
  return {
    description: `${verb} ${qdisc.kind} ${formatLocation(location)}`,
    type: RTM_QDISC.NEW,
    flags,
    body: Buffer.concat([
      tcHeader(location),
      attribute(TCA.KIND, encodeCString(qdisc.kind)),
      attribute(TCA.OPTIONS, qdisc.options),
    ]),
  };
}

export function addQdisc(location: QdiscLocation, qdisc: QdiscSpec): NetlinkRequest {
  return buildQdiscRequest('add', NLM_F.CREATE | NLM_F.EXCL, location, qdisc);
}

/** Changes a qdisc and keeps its queue. Pass all options, because omitted ones may keep their old values. */
export function changeQdisc(location: QdiscLocation, qdisc: QdiscSpec): NetlinkRequest {
  return buildQdiscRequest('change', 0, location, qdisc);
}

/**
 * Deletes a qdisc and its children. The request fails with ENOENT if it is missing, and with EINVAL if the qdisc at
 * that position has another handle.
 */
export function deleteQdisc(location: QdiscLocation): NetlinkRequest {
  const description = `delete ${formatLocation(location)}`;
  return { description, type: RTM_QDISC.DEL, flags: 0, body: tcHeader(location) };
}

/** Lists the namespace's qdiscs, except hidden ones. */
export function dumpQdiscs(): NetlinkRequest {
  const body = Buffer.alloc(20);
  return { description: 'list qdiscs', type: RTM_QDISC.GET, flags: NLM_F.DUMP, body };
}

/** Without NLM_F_ECHO, the kernel sends the reply to the group RTNLGRP_TC instead of to the requester. */
export function getQdisc(location: QdiscLocation): NetlinkRequest {
  const description = `read ${formatLocation(location)}`;
  return { description, type: RTM_QDISC.GET, flags: NLM_F.ECHO, body: tcHeader(location) };
}

/**
 * Builds a token bucket filter (tc-tbf(8)). Its queue is a child that the caller adds, or a byte FIFO if `queueBytes`
 * is set.
 */
export function tokenBucket(spec: {
  readonly rateBitPerSec: number;
  /** Larger frames are dropped. */
  readonly burstBytes: number;
  readonly queueBytes?: number;
}): QdiscSpec {
  const bytesPerSec = Math.max(1, Math.round(spec.rateBitPerSec / 8));
  const parameters = Buffer.alloc(36);
  parameters.writeUInt8(LINK_LAYER_ETHERNET, 1);
  parameters.writeUInt32LE(Math.min(bytesPerSec, U32_MAX), 8);
  parameters.writeUInt32LE(spec.queueBytes ?? 0, 24);
  const rate64 = Buffer.alloc(8);
  rate64.writeBigUInt64LE(BigInt(bytesPerSec));
  const burst = Buffer.alloc(4);
  burst.writeUInt32LE(spec.burstBytes);
  return {
    kind: 'tbf',
    options: Buffer.concat([
      attribute(TCA_TBF.PARMS, parameters),
      ...(bytesPerSec > U32_MAX ? [attribute(TCA_TBF.RATE64, rate64)] : []),
      attribute(TCA_TBF.BURST, burst),
    ]),
  };
}

/** Builds an HTB qdisc (tc-htb(8)) that sends all frames to its class 1. */
export function singleClassHtb(): QdiscSpec {
  // struct tc_htb_glob: version, rate2quantum, defcls, debug and direct_pkts.
  return { kind: 'htb', options: attribute(TCA_HTB.INIT, Buffer.concat([3, 10, 1, 0, 0].map(encodeU32))) };
}

/**
 * Creates or changes class 1 of an HTB qdisc. Unlike tbf, it sends a frame first and pays for it afterwards, so its
 * burst can be smaller than a frame.
 */
export function setHtbRate(qdisc: QdiscLocation, rateBitPerSec: number, burstNs: number): NetlinkRequest {
  const bytesPerSec = Math.max(1, Math.round(rateBitPerSec / 8));
  const rate = Buffer.alloc(12);
  rate.writeUInt8(LINK_LAYER_ETHERNET, 1);
  rate.writeUInt32LE(Math.min(bytesPerSec, U32_MAX), 8);
  const rate64 = Buffer.alloc(8);
  rate64.writeBigUInt64LE(BigInt(bytesPerSec));
  const ticks = Math.round(burstNs / NS_PER_TICK);
  const options = Buffer.concat([
    // struct tc_htb_opt: rate, ceil, buffer, cbuffer, quantum, level and prio.
    attribute(TCA_HTB.PARMS, Buffer.concat([rate, rate, ...[ticks, ticks, 100_000, 0, 0].map(encodeU32)])),
    attribute(TCA_HTB.RATE64, rate64),
    attribute(TCA_HTB.CEIL64, rate64),
  ]);
  const location = { ifindex: qdisc.ifindex, handle: qdisc.handle + 1, parent: qdisc.handle };
  return {
    ...buildQdiscRequest('set the rate of', NLM_F.CREATE, location, { kind: 'htb', options }),
    type: RTM_NEWTCLASS,
  };
}

/** The skb->priority that a bridge gives its BPDUs. From linux/pkt_sched.h. */
export const TC_PRIO_CONTROL = 7;
const TC_PRIOS = 16;

/**
 * Builds a prio qdisc (tc-prio(8)), which serves its bands in order. If skb->priority is not one of its class IDs,
 * `bandForPriority` selects the band, which is 0 by default.
 */
export function priorityBands(bands: number, bandForPriority: (priority: number) => number = () => 0): QdiscSpec {
  const options = Buffer.alloc(4 + TC_PRIOS);
  options.writeUInt32LE(bands, 0);
  for (let priority = 0; priority < TC_PRIOS; priority++) options.writeUInt8(bandForPriority(priority), 4 + priority);
  return { kind: 'prio', options };
}

/** See tc-pfifo(8). */
export function packetFifo(limitPackets: number): QdiscSpec {
  const options = Buffer.alloc(4);
  options.writeUInt32LE(limitPackets);
  return { kind: 'pfifo', options };
}

/** A qdisc as the kernel reports it. Counters start at its creation, and a parent's drops include its children's. */
export interface QdiscState {
  readonly location: QdiscLocation;
  readonly kind: string;
  /** A copy, so it stays valid after the next receive. */
  readonly options: Buffer;
  readonly packets: number;
  readonly drops: number;
  readonly queuePackets: number;
  readonly queueBytes: number;
}

/** Returns the number of packets queued in a qdisc and its children, or 0 if the kernel's reply contains no qdisc. */
export function queuedPackets(socket: NetlinkSocket, location: QdiscLocation): number {
  return socket.get([getQdisc(location)], decodeQdisc)[0]?.queuePackets ?? 0;
}

export function decodeQdisc(message: NetlinkMessage): QdiscState {
  const { body } = message;
  const attributes = decodeAttributes(body, 20);
  const stats = decodeAttributes(attributes.get(TCA.STATS2));
  const basic = stats.get(TCA_STATS.BASIC);
  const packets64 = stats.get(TCA_STATS.PKT64);
  const queue = stats.get(TCA_STATS.QUEUE);
  return {
    location: { ifindex: body.readInt32LE(4), handle: body.readUInt32LE(8), parent: body.readUInt32LE(12) },
    kind: decodeCString(attributes.get(TCA.KIND)),
    options: Buffer.from(attributes.get(TCA.OPTIONS) ?? Buffer.alloc(0)),
    packets: Number(packets64?.readBigUInt64LE(0) ?? basic?.readUInt32LE(8) ?? 0),
    queuePackets: queue?.readUInt32LE(0) ?? 0,
    queueBytes: queue?.readUInt32LE(4) ?? 0,
    drops: queue?.readUInt32LE(8) ?? 0,
  };
}

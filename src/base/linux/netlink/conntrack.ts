import { attempt } from '../../errors/catch-error.ts';
import { formatAddress } from '../../net/ip-address.ts';
import { sum } from '../../collections/lists.ts';
import type { TrackedConnection } from '../../net/tracked-connection.ts';
import { subscribeToNetlinkGroups } from './events.ts';
import { NETLINK_FAMILY, withNetlink } from './socket.ts';
import { decodeAttributes, type NetlinkMessage, type NetlinkRequest } from './message.ts';

/**
 * Connection tracking in the calling thread's network namespace. See linux/netfilter/nfnetlink_conntrack.h. Numbers are
 * in network byte order.
 */

/** The high byte is the subsystem ID (1). */
const IPCTNL_MSG = { GET: 0x101, DELETE: 0x102, GET_STATS_CPU: 0x104 } as const;
const NFNLGRP_CONNTRACK = { NEW: 1, UPDATE: 2, DESTROY: 3 } as const;
const CTA = {
  TUPLE_ORIG: 1,
  TUPLE_REPLY: 2,
  STATUS: 3,
  PROTOINFO: 4,
  COUNTERS_ORIG: 9,
  COUNTERS_REPLY: 10,
  ZONE: 18,
} as const;
const CTA_TUPLE_IP = 1;
const CTA_TUPLE_PROTO = 2;
const CTA_PROTO = { SRC_PORT: 2, DST_PORT: 3 } as const;
const CTA_IP = { V4_SRC: 1, V4_DST: 2, V6_SRC: 3, V6_DST: 4 } as const;
const CTA_PROTOINFO_TCP = 1;
const CTA_PROTOINFO_TCP_STATE = 1;
const CTA_COUNTERS_PACKETS = 1;
const CTA_STATS_INVALID = 4;
/** The status bits for source NAT and destination NAT. */
const IPS_NAT_MASK = 0x30;
/** The size of struct nfgenmsg. An all-zero header selects every address family. */
const HEADER_BYTES = 4;

/** Opens a socket that receives conntrack events, and returns its file descriptor. */
export function subscribeToConnections(): number {
  return subscribeToNetlinkGroups(NETLINK_FAMILY.NETFILTER, Object.values(NFNLGRP_CONNTRACK));
}

/** Lists the tracked connections. The kernel removes expired entries during the dump. */
export function listConnections(): readonly TrackedConnection[] {
  return dump(buildRequest('list tracked connections', IPCTNL_MSG.GET), decodeConnection);
}

/** Lists the tracked connections whose addresses or ports NAT changes. */
export function listTranslatedConnections(): readonly TrackedConnection[] {
  return dump(buildRequest('list tracked connections', IPCTNL_MSG.GET), (message) => {
    const status = decodeAttributes(message.body, HEADER_BYTES).get(CTA.STATUS)?.readUInt32BE(0) ?? 0;
    return (status & IPS_NAT_MASK) === 0 ? [] : [decodeConnection(message)];
  }).flat();
}

export function flushConnections(): void {
  send(buildRequest('flush tracked connections', IPCTNL_MSG.DELETE));
}

/** Returns the number of packets that conntrack has classified as invalid since the namespace was created. */
export function countInvalidPackets(): number {
  const byCpu = dump(
    buildRequest('read the statistics of connection tracking', IPCTNL_MSG.GET_STATS_CPU),
    ({ body }) => decodeAttributes(body, HEADER_BYTES).get(CTA_STATS_INVALID)?.readUInt32BE(0) ?? 0,
  );
  return sum(byCpu);
}

/** Any request makes the kernel load the module, even in a user namespace. Returns false if that fails. */
export function loadConntrackModule(): boolean {
  return attempt(countInvalidPackets) !== undefined;
}

export function decodeConnection({ type, portId, body }: NetlinkMessage): TrackedConnection {
  const attributes = decodeAttributes(body, HEADER_BYTES);
  const original = attributes.get(CTA.TUPLE_ORIG);
  const reply = attributes.get(CTA.TUPLE_REPLY);
  const tcp = childAttribute(attributes.get(CTA.PROTOINFO), CTA_PROTOINFO_TCP);
  const [sent, replied] = [CTA.COUNTERS_ORIG, CTA.COUNTERS_REPLY].map((counters) =>
    childAttribute(attributes.get(counters), CTA_COUNTERS_PACKETS)?.readBigUInt64BE(0),
  );
  return {
    key: [attributes.get(CTA.ZONE), original].map((part) => part?.toString('latin1')).join(),
    client: sourceAddress(original),
    server: sourceAddress(reply),
    // After NAT, a packet matches the inverse of the other direction's tuple.
    flows: [inverseFlow(reply), inverseFlow(original)],
    tcpState: childAttribute(tcp, CTA_PROTOINFO_TCP_STATE)?.readUInt8(0) ?? null,
    packets: sent === undefined ? null : [Number(sent), Number(replied)],
    isCausedByPacket: portId === 0,
    present: type !== IPCTNL_MSG.DELETE,
  };
}

function sourceAddress(tuple: Buffer | undefined): string {
  const addresses = childAttribute(tuple, CTA_TUPLE_IP);
  const source = childAttribute(addresses, CTA_IP.V6_SRC) ?? childAttribute(addresses, CTA_IP.V4_SRC);
  return source === undefined ? '' : formatAddress(source);
}

/** Returns the flow in the opposite direction of a tuple, in the format of `OutgoingFlowMonitor`. */
function inverseFlow(tuple: Buffer | undefined): string {
  const parts = decodeAttributes(tuple);
  const ip = decodeAttributes(parts.get(CTA_TUPLE_IP));
  const ports = decodeAttributes(parts.get(CTA_TUPLE_PROTO));
  return [
    ip.get(CTA_IP.V4_DST) ?? ip.get(CTA_IP.V6_DST),
    ip.get(CTA_IP.V4_SRC) ?? ip.get(CTA_IP.V6_SRC),
    ports.get(CTA_PROTO.DST_PORT),
    ports.get(CTA_PROTO.SRC_PORT),
  ]
    .map((part) => part?.toString('latin1'))
    .join('');
}

function childAttribute(parent: Buffer | undefined, type: number): Buffer | undefined {
  return parent && decodeAttributes(parent).get(type);
}

function buildRequest(description: string, type: number): NetlinkRequest {
  return { description, type, flags: 0, body: Buffer.alloc(HEADER_BYTES) };
}

function send(request: NetlinkRequest): void {
  withNetlink((socket) => {
    socket.request([request]);
  }, NETLINK_FAMILY.NETFILTER);
}

function dump<T>(dumpRequest: NetlinkRequest, read: (message: NetlinkMessage) => T): readonly T[] {
  return withNetlink((socket) => socket.dump(dumpRequest, read), NETLINK_FAMILY.NETFILTER);
}

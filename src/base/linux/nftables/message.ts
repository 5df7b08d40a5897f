import { encodeU32, type NetlinkRequest } from '../netlink/message.ts';

/** Builds nftables messages for tables of the netdev family. See linux/netfilter/nf_tables.h. */

export const NFNL_SUBSYS_NFTABLES = 10;
const NFPROTO_NETDEV = 5;

export function nftMessage(
  message: number,
  description: string,
  flags: number,
  attributes: readonly Buffer[],
): NetlinkRequest {
  return {
    description,
    type: (NFNL_SUBSYS_NFTABLES << 8) | message,
    flags,
    body: Buffer.concat([Buffer.of(NFPROTO_NETDEV, 0, 0, 0), ...attributes]),
  };
}

/** Encodes a number in network byte order, which nfnetlink uses. */
export function encodeU32BigEndian(value: number): Buffer {
  return encodeU32(value).swap32();
}

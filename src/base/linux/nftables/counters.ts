import { attribute, decodeAttributes, decodeCString, encodeCString, type NetlinkRequest } from '../netlink/message.ts';
import type { NetlinkSocket } from '../netlink/socket.ts';
import { encodeU32BigEndian, nftMessage } from './message.ts';

/**
 * Reads named nftables counters over raw netlink (linux/netfilter/nf_tables.h), because libnftables takes 100 times as
 * long.
 */

const NFT_MSG_GETOBJ = 19;
const NFTA_OBJ = { TABLE: 1, NAME: 2, TYPE: 3, DATA: 4 } as const;
const NFTA_COUNTER = { bytes: 1, packets: 2 } as const;
const NFT_OBJECT_COUNTER = 1;

/** Returns the counts of these counters in a netdev table. `socket` must have the NETFILTER family. */
export function readNftCounters(
  socket: NetlinkSocket,
  table: string,
  names: readonly string[],
  unit: keyof typeof NFTA_COUNTER = 'packets',
): ReadonlyMap<string, number> {
  const found = socket.get(
    names.map((name) => counterRequest(table, name)),
    ({ body }) => {
      const attributes = decodeAttributes(body, 4);
      const data = decodeAttributes(attributes.get(NFTA_OBJ.DATA));
      const count = data.get(NFTA_COUNTER[unit])?.readBigUInt64BE(0) ?? 0n;
      return [decodeCString(attributes.get(NFTA_OBJ.NAME)), Number(count)] as const;
    },
  );
  return new Map(found);
}

function counterRequest(table: string, name: string): NetlinkRequest {
  return nftMessage(NFT_MSG_GETOBJ, `read counter ${name}`, 0, [
    attribute(NFTA_OBJ.TABLE, encodeCString(table)),
    attribute(NFTA_OBJ.NAME, encodeCString(name)),
    attribute(NFTA_OBJ.TYPE, encodeU32BigEndian(NFT_OBJECT_COUNTER)),
  ]);
}

import { attribute, decodeAttributes, encodeI32, encodeU32, type NetlinkRequest } from '../netlink/message.ts';
import type { NetlinkSocket } from '../netlink/socket.ts';

/** Network namespace IDs, by which one namespace refers to another. See linux/net_namespace.h and ip-netns(8). */

const RTM_NSID = { NEW: 88, GET: 90 } as const;
const NETNSA = { NSID: 1, FD: 3 } as const;

/**
 * Assigns an ID to the namespace of `netnsFd`, valid in the socket's namespace. The request fails with EEXIST if it
 * already has one.
 */
export function assignNsid(netnsFd: number, nsid: number): NetlinkRequest {
  return {
    description: `give the namespace of fd ${netnsFd} the id ${nsid}`,
    type: RTM_NSID.NEW,
    flags: 0,
    body: Buffer.concat([
      Buffer.alloc(4),
      attribute(NETNSA.NSID, encodeI32(nsid)),
      attribute(NETNSA.FD, encodeU32(netnsFd)),
    ]),
  };
}

/** Returns the ID of the namespace of `netnsFd`, or -1 if it has none. */
export function lookUpNsid(socket: NetlinkSocket, netnsFd: number): number {
  const body = Buffer.concat([Buffer.alloc(4), attribute(NETNSA.FD, encodeU32(netnsFd))]);
  const description = `look up the id of the namespace of fd ${netnsFd}`;
  const [nsid] = socket.get([{ description, type: RTM_NSID.GET, flags: 0, body }], (message) =>
    decodeAttributes(message.body, 4).get(NETNSA.NSID)?.readInt32LE(0),
  );
  return nsid ?? -1;
}

import { formatAddress } from '../../net/ip-address.ts';
import {
  decodeAttributes,
  NLM_F,
  attribute,
  encodeU32,
  type NetlinkMessage,
  type NetlinkRequest,
} from '../netlink/message.ts';
import { AF } from '../socket/socket-options.ts';

/** Interface addresses. See rtnetlink(7) and linux/if_addr.h. */

export const RTM_ADDRESS = { NEW: 20, DEL: 21, GET: 22 } as const;

const IFA = { ADDRESS: 1, LOCAL: 2, TARGET_NETNSID: 10 } as const;
const IFA_F_NODAD = 2;

export interface AddressMessage {
  readonly index: number;
  readonly present: boolean;
  /** For example '10.0.0.1/24' or 'fe80::1/64'. */
  readonly address: string;
}

/**
 * Builds the equivalent of `ip address add ADDRESS/LENGTH dev INDEX`. An IPv6 address skips duplicate address detection,
 * so that programs can bind to it at once.
 */
export function addAddressRequest(index: number, address: Uint8Array, length: number): NetlinkRequest {
  const header = Buffer.alloc(8);
  const isIpv6 = address.length === 16;
  header.writeUInt8(isIpv6 ? AF.INET6 : AF.INET, 0);
  header.writeUInt8(length, 1);
  header.writeUInt8(isIpv6 ? IFA_F_NODAD : 0, 2);
  header.writeUInt32LE(index, 4);
  return {
    description: 'add an address',
    type: RTM_ADDRESS.NEW,
    flags: NLM_F.CREATE | NLM_F.EXCL,
    body: Buffer.concat([header, attribute(IFA.LOCAL, address), attribute(IFA.ADDRESS, address)]),
  };
}

/**
 * Builds a request that lists the addresses of this namespace, or of the namespace with this ID (`nsid`). An ID
 * requires NETLINK_GET_STRICT_CHK.
 */
export function dumpAddressesRequest(nsid?: number): NetlinkRequest {
  return {
    description: 'list addresses',
    type: RTM_ADDRESS.GET,
    flags: NLM_F.DUMP,
    body: Buffer.concat([
      Buffer.alloc(8),
      ...(nsid === undefined ? [] : [attribute(IFA.TARGET_NETNSID, encodeU32(nsid))]),
    ]),
  };
}

/** Decodes RTM_NEWADDR or RTM_DELADDR. */
export function decodeAddress(message: NetlinkMessage): AddressMessage {
  const { body } = message;
  const attributes = decodeAttributes(body, 8);
  // On a point-to-point link, IFA_ADDRESS is the peer's address.
  const bytes = attributes.get(IFA.LOCAL) ?? attributes.get(IFA.ADDRESS) ?? Buffer.alloc(4);
  const text = formatAddress(bytes);
  return {
    index: body.readUInt32LE(4),
    present: message.type === RTM_ADDRESS.NEW,
    address: `${text}/${body.readUInt8(1)}`,
  };
}

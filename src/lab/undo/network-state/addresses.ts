import { formatAddress } from '../../../base/net/ip-address.ts';
import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { attribute, decodeAttributes, NLM_F, U32_MAX, encodeU32 } from '../../../base/linux/netlink/message.ts';
import type { NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { RTM_ADDRESS } from '../../../base/linux/rtnetlink/address.ts';
import { AF } from '../../../base/linux/socket/socket-options.ts';
import { dumpBodies, pickAttributes } from './messages.ts';

/** From linux/if_addr.h. */
const HEADER_BYTES = 8;
const IFA = {
  ADDRESS: 1,
  LOCAL: 2,
  LABEL: 3,
  BROADCAST: 4,
  CACHEINFO: 6,
  FLAGS: 8,
  RT_PRIORITY: 9,
  PROTO: 11,
} as const;
const IFA_F_TEMPORARY = 0x01;
const IFA_F_PERMANENT = 0x80;
const RT_SCOPE_UNIVERSE = 0;
/**
 * The IFA_PROTO values of addresses that the kernel or a daemon adds again automatically: loopback, SLAAC, link-local
 * and keepalived.
 */
const SELF_RESTORING_PROTOCOLS: readonly number[] = [1, 2, 3, 18];

/**
 * Returns the configured IPv6 addresses of these interfaces, oldest first. IPv4 addresses survive a link that goes
 * down.
 */
export function saveAddresses(socket: NetlinkSocket, indexes: ReadonlySet<number>): readonly Buffer[] {
  return listConfiguredAddresses(socket).filter((body) => body[0] === AF.INET6 && indexes.has(body.readUInt32LE(4)));
}

/** Returns the global IPv4 and IPv6 addresses that do not expire, oldest first. */
export function listPermanentAddresses(socket: NetlinkSocket): readonly Buffer[] {
  return listConfiguredAddresses(socket).filter(
    (body) => (body.readUInt8(2) & IFA_F_PERMANENT) !== 0 && body[3] === RT_SCOPE_UNIVERSE,
  );
}

function listConfiguredAddresses(socket: NetlinkSocket): readonly Buffer[] {
  const createdAt = (body: Buffer): number =>
    decodeAttributes(body, HEADER_BYTES).get(IFA.CACHEINFO)?.readUInt32LE(8) ?? 0;
  return dumpBodies(socket, 'list addresses', RTM_ADDRESS.GET, Buffer.alloc(HEADER_BYTES))
    .filter((body) => body[0] === AF.INET || (body[0] === AF.INET6 && (body.readUInt8(2) & IFA_F_TEMPORARY) === 0))
    .filter((body) => {
      const protocol = decodeAttributes(body, HEADER_BYTES).get(IFA.PROTO)?.readUInt8(0) ?? 0;
      return !SELF_RESTORING_PROTOCOLS.includes(protocol);
    })
    .reverse()
    .sort((a, b) => createdAt(a) - createdAt(b));
}

/** Returns requests that add the saved addresses with their remaining lifetimes. Expired addresses are left out. */
export function buildAddressRequests(saved: readonly Buffer[], elapsedS: number): readonly NetlinkRequest[] {
  return saved.flatMap((body) => {
    const attributes = decodeAttributes(body, HEADER_BYTES);
    const remainingLifetimeS = (offset: number): number => {
      const lifetimeS = attributes.get(IFA.CACHEINFO)?.readUInt32LE(offset) ?? U32_MAX;
      return lifetimeS === U32_MAX ? lifetimeS : Math.max(0, lifetimeS - elapsedS);
    };
    const [preferredS, validS] = [remainingLifetimeS(0), remainingLifetimeS(4)];
    if (validS === 0) return [];
    const address = attributes.get(IFA.LOCAL) ?? attributes.get(IFA.ADDRESS) ?? Buffer.alloc(16);
    return {
      description: `address ${formatAddress(address)}`,
      type: RTM_ADDRESS.NEW,
      flags: NLM_F.CREATE | NLM_F.EXCL,
      body: Buffer.concat([
        body.subarray(0, HEADER_BYTES),
        pickAttributes(attributes, [
          IFA.LOCAL,
          IFA.ADDRESS,
          IFA.LABEL,
          IFA.BROADCAST,
          IFA.FLAGS,
          IFA.RT_PRIORITY,
          IFA.PROTO,
        ]),
        attribute(IFA.CACHEINFO, Buffer.concat([preferredS, validS, 0, 0].map(encodeU32))),
      ]),
    };
  });
}

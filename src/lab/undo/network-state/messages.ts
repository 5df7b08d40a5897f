import { NetlinkError, type NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { attribute, NLA_F_NESTED, type NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { AF } from '../../../base/linux/socket/socket-options.ts';

/**
 * The only next-hop flag that is configuration. The other flags are state: the kernel reports them, but rejects them in
 * a request.
 */
export const RTNH_F_ONLINK = 4;

/**
 * The route protocol numbers (linux/rtnetlink.h, FRR's rt_protos) of the kernel, router advertisements and routing
 * daemons. These owners add their routes and next hops again when an interface comes back up. If chaos also restored
 * them, stale copies would remain.
 */
const SELF_RESTORING_PROTOCOLS: readonly number[] = [1, 2, 8, 9, 10, 11, 12, 13, 14, 15, 17, 18, 42];
const FRR_PROTOCOLS = { first: 186, last: 198 } as const;

/** Returns whether routes with this protocol number are static, so that no owner adds them again automatically. */
export function isStaticProtocol(protocol: number): boolean {
  const isFrr = protocol >= FRR_PROTOCOLS.first && protocol <= FRR_PROTOCOLS.last;
  return !isFrr && !SELF_RESTORING_PROTOCOLS.includes(protocol);
}

export function isIpMessage(body: Buffer): boolean {
  return body[0] === AF.INET || body[0] === AF.INET6;
}

/** Returns copies of all messages that a dump request produces. */
export function dumpBodies(
  socket: NetlinkSocket,
  description: string,
  type: number,
  header: Buffer,
): readonly Buffer[] {
  return socket.dump({ description, type, flags: 0, body: header }, ({ body }) => Buffer.from(body));
}

/**
 * Encodes the attributes of the listed types. A type may carry NLA_F_NESTED: the kernel omits this flag from some
 * attributes in a dump, but requires it on the same attributes in a request.
 */
export function pickAttributes(attributes: ReadonlyMap<number, Buffer>, types: readonly number[]): Buffer {
  return Buffer.concat(
    types.flatMap((type) => {
      const payload = attributes.get(type & ~NLA_F_NESTED);
      return payload === undefined ? [] : [attribute(type, payload)];
    }),
  );
}

/**
 * Sends each request and returns the kernel's errors. An object that already exists is not an error.
 * @param changes receives the descriptions of the accepted requests
 */
export function sendEachRequest(
  socket: NetlinkSocket,
  requests: readonly NetlinkRequest[],
  changes: Set<string>,
): readonly string[] {
  return requests.flatMap((request) => {
    try {
      socket.request([request]);
      changes.add(request.description);
      return [];
    } catch (error) {
      if (!(error instanceof NetlinkError)) throw error;
      return error.code === 'EEXIST' ? [] : [error.message];
    }
  });
}

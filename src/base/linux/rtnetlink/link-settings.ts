import {
  EMPTY_BUFFER,
  NLA_F_NESTED,
  attribute,
  decodeAttributes,
  decodeCString,
  type NetlinkRequest,
} from '../netlink/message.ts';
import type { NetlinkSocket } from '../netlink/socket.ts';
import { dumpLinks, interfaceHeader, RTM_LINK } from './link.ts';

/* The settings of a link that survive a move to another network namespace: linux/if_link.h. */

const IFLA = { IFNAME: 3, LINK: 5, IFALIAS: 20, NET_NS_FD: 28, LINK_NETNSID: 37, PROP_LIST: 52 } as const;
/** MAC and broadcast address, MTU, queue length, link mode, group, GSO and GRO limits. */
const RESTORED_ATTRIBUTES = [1, 2, 4, 13, 17, 27, 40, 41, 58];
/** IFF_DEBUG, IFF_NOARP, IFF_PROMISC, IFF_ALLMULTI, IFF_MULTICAST and IFF_DYNAMIC. */
const RESTORED_FLAGS = 0x4 | 0x80 | 0x100 | 0x200 | 0x1000 | 0x8000;
const RTM_DELLINKPROP = 109;

export interface LinkSettings {
  readonly index: number;
  readonly name: string;
  readonly flags: number;
  readonly attributes: ReadonlyMap<number, Buffer>;
}

export function readLinkSettings(socket: NetlinkSocket): readonly LinkSettings[] {
  return socket.dump(dumpLinks(), ({ body }) => {
    const attributes = decodeAttributes(Buffer.from(body), 16);
    return {
      index: body.readInt32LE(4),
      name: decodeCString(attributes.get(IFLA.IFNAME)),
      flags: body.readUInt32LE(8) & RESTORED_FLAGS,
      attributes,
    };
  });
}

/** Returns the index of a link's lower interface or veth peer, if that is in another network namespace. */
export function getForeignLowerIndex({ attributes }: LinkSettings): number | undefined {
  return attributes.has(IFLA.LINK_NETNSID) ? attributes.get(IFLA.LINK)?.readUInt32LE(0) : undefined;
}

/** Returns the requests that restore a link's original settings. */
export function resetLinkRequests(current: LinkSettings, original: LinkSettings): readonly NetlinkRequest[] {
  const changed = [...RESTORED_ATTRIBUTES, IFLA.IFALIAS].flatMap((type) => {
    const value = original.attributes.get(type) ?? EMPTY_BUFFER;
    return value.equals(current.attributes.get(type) ?? EMPTY_BUFFER) ? [] : [attribute(type, value)];
  });
  const description = `reset ${current.name}`;
  const requests: NetlinkRequest[] = [];
  if (changed.length > 0 || current.flags !== original.flags) {
    const body = Buffer.concat([interfaceHeader(current.index, original.flags, RESTORED_FLAGS), ...changed]);
    requests.push({ description, type: RTM_LINK.NEW, flags: 0, body });
  }
  const altNames = current.attributes.get(IFLA.PROP_LIST);
  if (altNames !== undefined && !original.attributes.has(IFLA.PROP_LIST)) {
    const list = attribute(IFLA.PROP_LIST | NLA_F_NESTED, altNames);
    const body = Buffer.concat([interfaceHeader(current.index), list]);
    requests.push({ description, type: RTM_DELLINKPROP, flags: 0, body });
  }
  return requests;
}

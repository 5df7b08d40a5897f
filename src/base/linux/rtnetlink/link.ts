import type { NetlinkSocket } from '../netlink/socket.ts';
import { listAttributePayloads } from '../netlink/attributes.ts';
import { macToBytes, formatMac } from '../../net/mac-address.ts';
import {
  NLM_F,
  attribute,
  decodeAttributes,
  nestedAttribute,
  decodeCString,
  encodeU32,
  encodeCString,
  type NetlinkMessage,
  type NetlinkRequest,
} from '../netlink/message.ts';
import { AF } from '../socket/socket-options.ts';

/**
 * Builds rtnetlink requests for network interfaces (links) and decodes the replies. The caller sends the requests. See
 * rtnetlink(7), linux/if_link.h and net/if.h.
 */

export const RTM_LINK = { NEW: 16, DEL: 17, GET: 18 } as const;

export const IFLA = {
  ADDRESS: 1,
  IFNAME: 3,
  MTU: 4,
  LINK: 5,
  MASTER: 10,
  TXQLEN: 13,
  PROTINFO: 12,
  LINKINFO: 18,
  STATS64: 23,
  AF_SPEC: 26,
  GROUP: 27,
  NET_NS_FD: 28,
  LINK_NETNSID: 37,
  EXT_MASK: 29,
  GSO_MAX_SEGS: 40,
  XDP: 43,
  TARGET_NETNSID: 46,
  CARRIER_UP_COUNT: 47,
  NEW_IFINDEX: 49,
  PROP_LIST: 52,
} as const;
const IFLA_XDP_ATTACHED = 2;
export const IFLA_INFO = { KIND: 1, DATA: 2, SLAVE_KIND: 4, SLAVE_DATA: 5 } as const;
const VETH_INFO_PEER = 1;
export const IFLA_VLAN = { ID: 1, PROTOCOL: 5 } as const;
const IFLA_VXLAN_ID = 1;
/** The link kinds whose IFLA_LINK is the lower interface that carries their frames. */
const STACKED_KINDS = ['vlan', 'macvlan', 'macvtap', 'ipvlan'];
const IFLA_BR = { STP_STATE: 5, BRIDGE_ID: 11 } as const;
const IFLA_BRPORT_STATE = 1;
const RTEXT_FILTER_SKIP_STATS = 8;

/** When any program loads a tunnel module, the kernel adds its device to every network namespace, in the down state. */
export const FALLBACK_TUNNEL = /^(?:tunl|sit|gre|gretap|erspan|ip_vti|ip6_vti|ip6tnl|ip6gre)0$/u;

const IFF_UP = 0x1;
const IFF_LOWER_UP = 0x10000;

/** Encodes a struct ifinfomsg. */
export function interfaceHeader(index: number, flags = 0, change = 0): Buffer {
  const header = Buffer.alloc(16);
  header.writeInt32LE(index, 4);
  header.writeUInt32LE(flags, 8);
  header.writeUInt32LE(change, 12);
  return header;
}

/** One end of a veth pair to create. */
export interface VethEnd {
  readonly name: string;
  readonly index: number;
  /** The network namespace to create it in. */
  readonly netnsFd: number;
  readonly mtu: number;
  /** The kernel generates an address if this is undefined. */
  readonly mac?: string | undefined;
}

function endAttributes(end: VethEnd): Buffer[] {
  return [
    attribute(IFLA.IFNAME, encodeCString(end.name)),
    attribute(IFLA.NET_NS_FD, encodeU32(end.netnsFd)),
    attribute(IFLA.MTU, encodeU32(end.mtu)),
    // Without this limit, TCP passes packets of up to 64 kB. Loss, queue limits and size matches would then apply to
    // those packets instead of to frames.
    attribute(IFLA.GSO_MAX_SEGS, encodeU32(1)),
    ...(end.mac === undefined ? [] : [attribute(IFLA.ADDRESS, macToBytes(end.mac))]),
  ];
}

/**
 * Creates a veth pair directly in two namespaces, because moving an end later takes 20 ms. Only `upEnd` is set
 * admin-up. Both ends get the given interface index. The kernel honors the peer's index only if both are given.
 */
export function createVeth(upEnd: VethEnd, peer: VethEnd): NetlinkRequest {
  const peerInfo = Buffer.concat([interfaceHeader(peer.index), ...endAttributes(peer)]);
  const peerData = nestedAttribute(IFLA_INFO.DATA, [attribute(VETH_INFO_PEER, peerInfo)]);
  return createLink(`create ${upEnd.name} = ${peer.name}`, upEnd, 'veth', [peerData]);
}

/** Creates a dummy device, which discards all frames, and sets it admin-up. */
export function createDummy(end: VethEnd): NetlinkRequest {
  return createLink(`create ${end.name}`, end, 'dummy', []);
}

/** Creates an ifb device, which is down. It returns each frame to the device that redirected it. */
export function createIfb(index: number, name: string): NetlinkRequest {
  const kind = nestedAttribute(IFLA.LINKINFO, [attribute(IFLA_INFO.KIND, encodeCString('ifb'))]);
  const request = changeLink(`create ${name}`, index, [attribute(IFLA.IFNAME, encodeCString(name)), kind]);
  return { ...request, flags: NLM_F.CREATE | NLM_F.EXCL };
}

function createLink(description: string, end: VethEnd, kind: string, kindData: readonly Buffer[]): NetlinkRequest {
  return {
    description,
    type: RTM_LINK.NEW,
    flags: NLM_F.CREATE | NLM_F.EXCL,
    body: Buffer.concat([
      interfaceHeader(end.index, IFF_UP, IFF_UP),
      ...endAttributes(end),
      nestedAttribute(IFLA.LINKINFO, [attribute(IFLA_INFO.KIND, encodeCString(kind)), ...kindData]),
    ]),
  };
}

/** Builds a request that sets attributes of an existing link. */
export function changeLink(description: string, index: number, attributes: readonly Buffer[]): NetlinkRequest {
  return { description, type: RTM_LINK.NEW, flags: 0, body: Buffer.concat([interfaceHeader(index), ...attributes]) };
}

export function setLinkUp(index: number, up: boolean, label: string): NetlinkRequest {
  return {
    description: `${up ? 'bring up' : 'take down'} ${label}`,
    type: RTM_LINK.NEW,
    flags: 0,
    body: interfaceHeader(index, up ? IFF_UP : 0, IFF_UP),
  };
}

/**
 * Builds a no-op change to the loopback device. It takes the same lock as other link changes, so its reply arrives
 * after they finish.
 */
export function linkBarrierRequest(): NetlinkRequest {
  return { description: 'wait for links', type: RTM_LINK.NEW, flags: 0, body: interfaceHeader(1) };
}

/** Sets the MTU and turns off GSO on an interface that chaos did not create, so that faults apply to single frames. */
export function configureWireEnd(index: number, mtu: number, label: string): NetlinkRequest {
  return changeLink(`set up ${label}`, index, [
    attribute(IFLA.MTU, encodeU32(mtu)),
    attribute(IFLA.GSO_MAX_SEGS, encodeU32(1)),
  ]);
}

/**
 * Sets the default packet limit for the interface's qdiscs. A length of 0 means that the interface should not queue.
 */
export function setQueueLength(index: number, packets: number, label: string): NetlinkRequest {
  return changeLink(`set the queue length of ${label}`, index, [attribute(IFLA.TXQLEN, encodeU32(packets))]);
}

export function deleteLink(index: number, label: string): NetlinkRequest {
  return { description: `delete ${label}`, type: RTM_LINK.DEL, flags: 0, body: interfaceHeader(index) };
}

/** Deletes links as group 1, which must be unused. The kernel then waits for their release once, not for each link. */
export function deleteLinksTogether(indexes: readonly number[]): readonly NetlinkRequest[] {
  if (indexes.length === 0) return [];
  const group = [attribute(IFLA.GROUP, encodeU32(1))];
  return [
    ...indexes.map((index) => changeLink(`group interface ${index}`, index, group)),
    { ...changeLink('delete a group of interfaces', 0, group), type: RTM_LINK.DEL },
  ];
}

/**
 * Moves a link to another network namespace. It keeps its index, name and MAC address, and loses everything that was
 * configured on top of it.
 */
export function moveLink(index: number, netnsFd: number, label: string): NetlinkRequest {
  return changeLink(`move ${label}`, index, [attribute(IFLA.NET_NS_FD, encodeU32(netnsFd))]);
}

/** Like `moveLink`, but also sets a new name. A new index requires Linux 5.13. */
export function moveAndRenameLink(
  index: number,
  to: Pick<VethEnd, 'name' | 'netnsFd'> & { readonly index?: number },
): NetlinkRequest {
  return changeLink(`move ${to.name}`, index, [
    attribute(IFLA.IFNAME, encodeCString(to.name)),
    attribute(IFLA.NET_NS_FD, encodeU32(to.netnsFd)),
    ...(to.index === undefined ? [] : [attribute(IFLA.NEW_IFINDEX, encodeU32(to.index))]),
  ]);
}

/**
 * Lists the links of this namespace, or of the namespace with this ID (`nsid`). An ID requires NETLINK_GET_STRICT_CHK.
 */
export function dumpLinks(nsid?: number): NetlinkRequest {
  // A dump is a query without an interface index.
  return { ...getLink(0, nsid, 'links'), description: 'list links', flags: NLM_F.DUMP };
}

/** Returns the links of the socket's namespace. */
export function listLinks(socket: NetlinkSocket): LinkMessage[] {
  return socket.dump(dumpLinks(), decodeLink);
}

/**
 * Queries one link of this namespace, or of the one with this nsid. Since Linux 6.12, the query makes the kernel
 * process the link's pending carrier change. Without a query, it processes only a few hundred changes per second.
 */
export function getLink(index: number, nsid: number | undefined, label: string): NetlinkRequest {
  return {
    description: `query ${label}`,
    type: RTM_LINK.GET,
    flags: 0,
    body: Buffer.concat([
      interfaceHeader(index),
      attribute(IFLA.EXT_MASK, encodeU32(RTEXT_FILTER_SKIP_STATS)),
      ...(nsid === undefined ? [] : [attribute(IFLA.TARGET_NETNSID, encodeU32(nsid))]),
    ]),
  };
}

/** A decoded link message. A field is undefined if the message omits it. */
export interface LinkMessage {
  readonly index: number;
  /** True for RTM_DELLINK. With family AF.BRIDGE, it means only that the link is no longer a bridge port. */
  readonly removed: boolean;
  readonly isFromBridge: boolean;
  readonly name: string;
  readonly adminUp: boolean;
  /** IFF_LOWER_UP, which means that the peer exists and is up. */
  readonly carrier: boolean;
  readonly mac: string | undefined;
  /** The index of the master device, or 0 if there is none. */
  readonly master: number;
  /** IFLA_BRPORT_STATE, or null if the link is not a bridge port. */
  readonly portState: number | null;
  /** The lower interface. Undefined in a bridge's message about its port. */
  readonly stack: LinkStack | undefined;
}

/** Describes how an interface is stacked on another one in its namespace. */
export interface LinkStack {
  /** The index of the lower interface, or 0 if there is none. */
  readonly lower: number;
  /** The VLAN tag of its frames on the lower interface, or null if they are untagged. */
  readonly vlan: number | null;
  /** The EtherType of that tag, which differs between 802.1Q and 802.1ad. */
  readonly vlanProtocol?: number;
  /** True for a VRF device, whose members are not stacked on it. */
  readonly isVrf?: true;
  /** The network identifier of a VXLAN interface. */
  readonly vni?: number;
  /** The STP mode and the ID of a bridge, in a form that is only good for detecting a change. */
  readonly stpSettings?: string;
}

/** Decodes RTM_NEWLINK or RTM_DELLINK. The family is AF_UNSPEC, or AF.BRIDGE in a bridge's message about its port. */
export function decodeLink(message: NetlinkMessage): LinkMessage {
  const { body } = message;
  const attributes = decodeAttributes(body, 16);
  const flags = body.readUInt32LE(8);
  const mac = attributes.get(IFLA.ADDRESS);
  return {
    index: body.readInt32LE(4),
    removed: message.type === RTM_LINK.DEL,
    isFromBridge: body.readUInt8(0) === AF.BRIDGE,
    name: decodeCString(attributes.get(IFLA.IFNAME)),
    adminUp: (flags & IFF_UP) !== 0,
    carrier: (flags & IFF_LOWER_UP) !== 0,
    mac: mac === undefined ? undefined : formatMac(mac),
    master: attributes.get(IFLA.MASTER)?.readUInt32LE(0) ?? 0,
    portState: decodePortState(attributes),
    stack: body.readUInt8(0) === AF.BRIDGE ? undefined : decodeLinkStack(attributes),
  };
}

/** Returns the type of a virtual link, such as 'vxlan', or '' if it has none. */
export function decodeLinkKind({ body }: NetlinkMessage): string {
  return decodeCString(decodeAttributes(decodeAttributes(body, 16).get(IFLA.LINKINFO)).get(IFLA_INFO.KIND));
}

function decodeLinkStack(attributes: Map<number, Buffer>): LinkStack {
  const info = decodeAttributes(attributes.get(IFLA.LINKINFO));
  const kind = decodeCString(info.get(IFLA_INFO.KIND));
  if (kind === 'vrf') return { lower: 0, vlan: null, isVrf: true };
  if (kind === 'vxlan') {
    const vni = decodeAttributes(info.get(IFLA_INFO.DATA)).get(IFLA_VXLAN_ID)?.readUInt32LE(0) ?? 0;
    return { lower: 0, vlan: null, vni };
  }
  if (kind === 'bridge') {
    const data = decodeAttributes(info.get(IFLA_INFO.DATA));
    const settings = [IFLA_BR.STP_STATE, IFLA_BR.BRIDGE_ID].map((type) => data.get(type)?.toString('hex'));
    return { lower: 0, vlan: null, stpSettings: settings.join() };
  }
  if (!STACKED_KINDS.includes(kind) || attributes.has(IFLA.LINK_NETNSID)) return { lower: 0, vlan: null };
  const lower = attributes.get(IFLA.LINK)?.readUInt32LE(0) ?? 0;
  if (kind !== 'vlan') return { lower, vlan: null };
  const data = decodeAttributes(info.get(IFLA_INFO.DATA));
  const vlan = data.get(IFLA_VLAN.ID)?.readUInt16LE(0) ?? null;
  const vlanProtocol = data.get(IFLA_VLAN.PROTOCOL)?.readUInt16BE(0);
  return { lower, vlan, ...(vlanProtocol !== undefined && { vlanProtocol }) };
}

/** Returns the index of the VRF that has this interface, or 0 if there is none. */
export function findVrfIndex(socket: NetlinkSocket, index: number): number {
  const links = socket.dump(dumpLinks(), (message) => ({
    index: message.body.readInt32LE(4),
    vrf: decodeVrfIndex(message),
  }));
  return links.find((link) => link.index === index)?.vrf ?? 0;
}

function decodeVrfIndex({ body }: NetlinkMessage): number {
  const attributes = decodeAttributes(body, 16);
  const masterKind = decodeCString(decodeAttributes(attributes.get(IFLA.LINKINFO)).get(IFLA_INFO.SLAVE_KIND));
  return masterKind === 'vrf' ? (attributes.get(IFLA.MASTER)?.readUInt32LE(0) ?? 0) : 0;
}

/** The properties of a link that matter for an end of a veth pair. */
export interface VethInfo {
  readonly index: number;
  readonly name: string;
  readonly mac: string | undefined;
  readonly mtu: number;
  readonly queueLength: number;
  readonly isVeth: boolean;
  readonly isTap: boolean;
  readonly hasXdp: boolean;
  readonly altNames: readonly string[];
  /** The peer's index in its own namespace. Undefined if the kernel reports no peer. */
  readonly peerIndex: number | undefined;
  /** The ID of the peer's namespace, as seen from this one. Undefined if the peer is in this namespace. */
  readonly peerNsid: number | undefined;
}

export function decodeVeth({ body }: NetlinkMessage): VethInfo {
  const attributes = decodeAttributes(body, 16);
  const kind = decodeAttributes(attributes.get(IFLA.LINKINFO));
  const mac = attributes.get(IFLA.ADDRESS);
  return {
    index: body.readInt32LE(4),
    name: decodeCString(attributes.get(IFLA.IFNAME)),
    mac: mac === undefined ? undefined : formatMac(mac),
    mtu: attributes.get(IFLA.MTU)?.readUInt32LE(0) ?? 0,
    queueLength: attributes.get(IFLA.TXQLEN)?.readUInt32LE(0) ?? 0,
    isVeth: decodeCString(kind.get(IFLA_INFO.KIND)) === 'veth',
    isTap: decodeCString(kind.get(IFLA_INFO.KIND)) === 'tun',
    hasXdp: (decodeAttributes(attributes.get(IFLA.XDP)).get(IFLA_XDP_ATTACHED)?.readUInt8(0) ?? 0) !== 0,
    altNames: listAttributePayloads(attributes.get(IFLA.PROP_LIST)).map((name) => decodeCString(name)),
    peerIndex: attributes.get(IFLA.LINK)?.readUInt32LE(0),
    peerNsid: attributes.get(IFLA.LINK_NETNSID)?.readInt32LE(0),
  };
}

/** Returns the number of frames that an interface has sent: `tx_packets` of struct rtnl_link_stats64. */
export function readSentFrames(socket: NetlinkSocket, index: number): number {
  const request = { description: 'read link statistics', type: RTM_LINK.GET, flags: 0, body: interfaceHeader(index) };
  const decode = ({ body }: NetlinkMessage): number =>
    Number(decodeAttributes(body, 16).get(IFLA.STATS64)?.readBigUInt64LE(8) ?? 0);
  return socket.get([request], decode)[0] ?? 0;
}

/** Returns the state of an interface, and how often it has gained carrier since it was created. */
export function readCarrier(socket: NetlinkSocket, index: number): LinkMessage & { readonly upCount: number } {
  const [state] = socket.get([getLink(index, undefined, `interface ${index}`)], (message) => ({
    ...decodeLink(message),
    upCount: decodeAttributes(message.body, 16).get(IFLA.CARRIER_UP_COUNT)?.readUInt32LE(0) ?? 0,
  }));
  return state!;
}

/** A bridge reports the state in IFLA_PROTINFO. The port itself reports it in IFLA_INFO_SLAVE_DATA. */
function decodePortState(attributes: Map<number, Buffer>): number | null {
  const readState = (port: Buffer | undefined): number | null =>
    decodeAttributes(port).get(IFLA_BRPORT_STATE)?.readUInt8(0) ?? null;
  if (attributes.has(IFLA.PROTINFO)) return readState(attributes.get(IFLA.PROTINFO));
  const info = decodeAttributes(attributes.get(IFLA.LINKINFO));
  const isBridgePort = decodeCString(info.get(IFLA_INFO.SLAVE_KIND)) === 'bridge';
  return isBridgePort ? readState(info.get(IFLA_INFO.SLAVE_DATA)) : null;
}

import type { NodeNetworkSettings } from '../../net/node-network.ts';
import { readTextOrEmpty } from '../fs/read-or-default.ts';
import { SystemCallError } from '../syscall/libc.ts';
import { NetlinkAttributes, repeatedAttribute } from './attributes.ts';
import { NETLINK_FAMILY, NetlinkError, withNetlink, type NetlinkSocket } from './socket.ts';
import { NFNL_SUBSYS_NFTABLES } from '../nftables/message.ts';

/** Finds the filters that may drop or redirect a packet. See linux/netfilter/nf_tables.h and linux/xfrm.h. */

type NodeFilters = NodeNetworkSettings['filters'];
type FilterLayer = keyof NodeFilters;
type DetectedFilter = readonly [layers: readonly FilterLayer[], name: string];

const NETLINK_XFRM = 6;
/** The netlink family and group that announce changes of nftables and of IPsec policies. */
export const FILTER_GROUPS: readonly (readonly [family: number, group: number])[] = [
  [NETLINK_FAMILY.NETFILTER, 7],
  [NETLINK_XFRM, 4],
];

export const IPSEC_FILTER = 'an IPsec policy';

const NFT_MSG = { GETCHAIN: 4, GETRULE: 7 } as const;
/** The size of struct nfgenmsg. */
const NFT_HEADER_BYTES = 4;
const CHAIN = { TABLE: 1, NAME: 3, HOOK: 4, POLICY: 5 } as const;
const RULE = { TABLE: 1, CHAIN: 2, EXPRESSIONS: 4 } as const;
const EXPRESSION = { LIST_ELEMENT: 1, NAME: 1, DATA: 2 } as const;
const IMMEDIATE = { DATA: 2, VERDICT: 2, CODE: 1 } as const;
const PAYLOAD = { BASE: 2, OFFSET: 3, SOURCE_REGISTER: 5, NETWORK_HEADER: 1 } as const;
const COMPARE = { OPERATOR: 2, DATA: 3, VALUE: 1, EQUAL: 0 } as const;
const META_SOURCE_REGISTER = 3;
const NF_ACCEPT = 1;
const NFPROTO_IPV4 = 2;
const IPV4_DESTINATION_OFFSET = 16;
/** The layers that each NFPROTO_* family filters. The others (netdev, bridge, arp) work on frames. */
const LAYERS_BY_FAMILY: Readonly<Record<number, readonly FilterLayer[]>> = {
  1: ['ipv4', 'ipv6'],
  2: ['ipv4'],
  10: ['ipv6'],
};
/** Expressions that only match, count or log. Masquerading changes the source, not the destination. */
const HARMLESS_EXPRESSIONS = new Set('cmp range bitwise byteorder ct match counter dynset log limit masq'.split(' '));
const HARMLESS_TARGETS = new Set(['MASQUERADE', 'LOG', 'NFLOG', 'TCPMSS']);
const XFRM_MSG_GETPOLICY = 21;
/** The offset of `dir` in struct xfrm_userpolicy_info. Higher direction values belong to per-socket policies. */
const POLICY = { DIRECTION_AT: 160, DIRECTIONS: 3 } as const;

/**
 * Finds the filters in the thread's network namespace.
 * @param faultTable the netdev table that holds the fault rules of chaos
 */
export function readPacketFilters(faultTable: string): NodeFilters {
  const found = [
    ...readFiltersIfSupported(NETLINK_FAMILY.NETFILTER, (socket) => findNftFilters(socket, faultTable)),
    ...findLegacyFilters('ipv4', 'ip'),
    ...findLegacyFilters('ipv6', 'ip6'),
    ...readFiltersIfSupported(NETLINK_XFRM, findIpsecPolicies),
  ];
  return Object.fromEntries(found.reverse().flatMap(([layers, name]) => layers.map((layer) => [layer, name])));
}

/** Returns true if the error means that the kernel was built without a netlink family or subsystem. */
export function isMissingFromKernel(error: unknown): boolean {
  if (error instanceof SystemCallError) return error.code === 'EPROTONOSUPPORT';
  // A missing nfnetlink subsystem causes EINVAL.
  return error instanceof NetlinkError && error.code === 'EINVAL';
}

function readFiltersIfSupported(
  family: number,
  read: (socket: NetlinkSocket) => readonly DetectedFilter[],
): readonly DetectedFilter[] {
  try {
    return withNetlink(read, family);
  } catch (error) {
    if (isMissingFromKernel(error)) return [];
    throw error;
  }
}

/** A base chain is a filter if its policy is to drop, or if it has a rule that is not known to be harmless. */
function findNftFilters(socket: NetlinkSocket, faultTable: string): readonly DetectedFilter[] {
  const dump = (message: number): readonly { family: number; attributes: NetlinkAttributes }[] =>
    socket.dump(
      {
        description: 'list nftables',
        type: (NFNL_SUBSYS_NFTABLES << 8) | message,
        flags: 0,
        body: Buffer.alloc(NFT_HEADER_BYTES),
      },
      ({ body }) => ({
        family: body.readUInt8(0),
        attributes: new NetlinkAttributes(Buffer.from(body), NFT_HEADER_BYTES),
      }),
    );
  const chains = dump(NFT_MSG.GETCHAIN).filter(({ attributes }) => attributes.has(CHAIN.HOOK));
  const rules = chains.length === 0 ? [] : dump(NFT_MSG.GETRULE);
  const filteringChains = new Set(
    rules
      .filter(({ family, attributes }) => !isHarmlessRule(family, attributes))
      .map(({ family, attributes }) => `${family} ${attributes.text(RULE.TABLE)} ${attributes.text(RULE.CHAIN)}`),
  );
  return chains.flatMap(({ family, attributes }): readonly DetectedFilter[] => {
    const [table, name] = [attributes.text(CHAIN.TABLE), attributes.text(CHAIN.NAME)];
    const layers = LAYERS_BY_FAMILY[family] ?? ['link'];
    if (layers.includes('link') && table === faultTable) return [];
    const accepts = readBigEndian(attributes, CHAIN.POLICY) === NF_ACCEPT;
    if (accepts && !filteringChains.has(`${family} ${table} ${name}`)) return [];
    const owner = table.startsWith('chaos-dns-') ? ', which belongs to a dns fault' : '';
    return [[layers, `nftables chain '${name}' in table '${table}'${owner}`]];
  });
}

function isHarmlessRule(family: number, rule: NetlinkAttributes): boolean {
  const expressions = repeatedAttribute(rule.bytes(RULE.EXPRESSIONS), EXPRESSION.LIST_ELEMENT).map((each) => ({
    name: each.text(EXPRESSION.NAME),
    data: each.nested(EXPRESSION.DATA),
  }));
  if (family === NFPROTO_IPV4 && matchesLoopbackDestination(expressions)) return true;
  return expressions.every(({ name, data }) => {
    if (name === 'payload') return !data.has(PAYLOAD.SOURCE_REGISTER);
    if (name === 'meta') return !data.has(META_SOURCE_REGISTER);
    if (name === 'target') return HARMLESS_TARGETS.has(data.text(EXPRESSION.NAME));
    if (name !== 'immediate') return HARMLESS_EXPRESSIONS.has(name);
    const verdict = data.nested(IMMEDIATE.DATA).nested(IMMEDIATE.VERDICT);
    return readBigEndian(verdict, IMMEDIATE.CODE) === NF_ACCEPT;
  });
}

/** Returns true if a rule starts with `ip daddr 127.x.x.x`. Docker adds such rules to containers for its DNS server. */
function matchesLoopbackDestination([load, compare]: readonly { name: string; data: NetlinkAttributes }[]): boolean {
  return (
    load?.name === 'payload' &&
    compare?.name === 'cmp' &&
    readBigEndian(load.data, PAYLOAD.BASE) === PAYLOAD.NETWORK_HEADER &&
    readBigEndian(load.data, PAYLOAD.OFFSET) === IPV4_DESTINATION_OFFSET &&
    readBigEndian(compare.data, COMPARE.OPERATOR) === COMPARE.EQUAL &&
    compare.data.nested(COMPARE.DATA).bytes(COMPARE.VALUE)[0] === 127
  );
}

function readBigEndian(attributes: NetlinkAttributes, type: number): number | undefined {
  return attributes.has(type) ? attributes.bytes(type).readInt32BE(0) : undefined;
}

/** Finds iptables-legacy tables. The kernel creates such a table in a namespace only when a program first uses it. */
function findLegacyFilters(layer: FilterLayer, prefix: string): readonly DetectedFilter[] {
  const names = readTextOrEmpty(`/proc/thread-self/net/${prefix}_tables_names`);
  const [table = ''] = names.split('\n');
  return table === '' ? [] : [[[layer], `${prefix}tables-legacy table ${table}`]];
}

function findIpsecPolicies(socket: NetlinkSocket): readonly DetectedFilter[] {
  const request = { description: 'list IPsec policies', type: XFRM_MSG_GETPOLICY, flags: 0, body: Buffer.alloc(0) };
  const directions = socket.dump(request, ({ body }) => body.readUInt8(POLICY.DIRECTION_AT));
  return directions.some((each) => each < POLICY.DIRECTIONS) ? [[['ipv4', 'ipv6'], IPSEC_FILTER]] : [];
}

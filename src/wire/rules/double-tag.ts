import { isArp, type FlowClass, type FrameClass, type ProtocolClass } from '../../desired-state/desired-effect.ts';
import { addressBytes } from '../../net/ip-address.ts';

/**
 * Matches frames with two VLAN tags (802.1ad, or 802.1Q twice) by raw offsets. The kernel strips one tag, and the named
 * matches of nft(8) are unreliable behind the other. Linux 6.18 finds nothing. Linux 7.3 finds IP only after some rule
 * has matched on a protocol, and finds ARP at the wrong offset.
 * This expression reads the types of both tags. For the outer tag it keeps only the bits that 0x8100 and 0x88a8 share,
 * so one comparison covers both.
 */
const TAG_TYPES = `${rawField(12, 6)} & 0xf6570000ffff`;
export const DOUBLE_TAGGED_MATCH = `${TAG_TYPES} == 0x800000008100`;
export const NOT_DOUBLE_TAGGED_MATCH = `${TAG_TYPES} != 0x800000008100`;

/** The destination addresses of BPDUs, regardless of tags. */
export const BPDU_DESTINATIONS = 'ether daddr { 01:80:c2:00:00:00 , 01:80:c2:00:00:08 }';
export const PVST_DESTINATION = 'ether daddr 01:00:0c:cc:cc:cd';

/** The LLC header of OSI protocols, and the protocol identifier of IS-IS (ISO 10589). */
export const ISIS_HEADER = '0xfefe0383';

/** Offsets in bytes from the start of the Ethernet header, including both tags. */
const ETHER_TYPE_OFFSET = 20;
const NETWORK_OFFSET = 22;

interface IpHeaderLayout {
  readonly etherType: string;
  readonly protocolOffset: number;
  readonly sourceOffset: number;
  readonly destinationOffset: number;
  readonly addressBytes: number;
  /** Requires a header without options, so that the transport header is at the expected offset. */
  readonly noOptionsMatch: string;
  readonly transportOffset: number;
}

const IPV4: IpHeaderLayout = {
  etherType: '0x0800',
  protocolOffset: 9,
  sourceOffset: 12,
  destinationOffset: 16,
  addressBytes: 4,
  noOptionsMatch: ` ${rawField(NETWORK_OFFSET, 1)} 0x45`,
  transportOffset: 20,
};
const IPV6: IpHeaderLayout = {
  etherType: '0x86dd',
  protocolOffset: 6,
  sourceOffset: 8,
  destinationOffset: 24,
  addressBytes: 16,
  noOptionsMatch: '',
  transportOffset: 40,
};
/** The offsets are from the start of the ARP header. */
const ARP = { etherType: '0x0806', operationOffset: 6, sourceOffset: 14, destinationOffset: 24 } as const;

/** A match on a field of the transport header, such as [0, 2, '53']. */
type FieldMatch = readonly [offset: number, bytes: number, match: string];

interface InnerMatch {
  /** The IP protocol number. */
  readonly protocol?: number;
  /** The transport header fields that must match too. */
  readonly has?: readonly FieldMatch[];
}

const SOURCE_PORT_OFFSET = 0;
const DESTINATION_PORT_OFFSET = 2;
const TCP = 6;
const UDP = 17;
const ICMPV6 = 58;
/** The ICMPv6 types of neighbor discovery (RFC 4861): solicitations, advertisements and redirects. */
export const NDP_TYPES = '133-137';

const toPort = (protocol: number, port: string): InnerMatch => ({
  protocol,
  has: [[DESTINATION_PORT_OFFSET, 2, port]],
});

/** Matches a port as destination or as source, because either side may be the server. No frame matches both. */
const eitherDirection = (protocol: number, port: string): readonly InnerMatch[] => [
  toPort(protocol, port),
  { protocol, has: [[SOURCE_PORT_OFFSET, 2, port], [DESTINATION_PORT_OFFSET, 2, `!= ${port}`]] },
]; // prettier-ignore

const BFD_PORTS = ['3784', '3785', '4784', '6784', '7784'];

/** The same classes as in selector.ts. Null means that the class is not identified by its IP headers. */
const IP_PROTOCOL_MATCHES: Readonly<Record<ProtocolClass, readonly InnerMatch[] | null>> = {
  bpdu: null,
  lacp: null,
  isis: null,
  vrrp: [{ protocol: 112 }, { protocol: 51, has: [[0, 1, '112']] }],
  ospf: [{ protocol: 89 }],
  'ospf-hello': [{ protocol: 89, has: [[1, 1, '1']] }],
  bfd: [
    ...BFD_PORTS.map((port) => toPort(UDP, port)),
    {
      protocol: UDP,
      has: [
        [SOURCE_PORT_OFFSET, 2, '7784'],
        ...BFD_PORTS.map((port): FieldMatch => [DESTINATION_PORT_OFFSET, 2, `!= ${port}`]),
      ],
    },
  ],
  bgp: eitherDirection(TCP, '179'),
  arp: null,
  'arp-request': null,
  'arp-reply': null,
  garp: null,
  igmp: [{ protocol: 2 }],
  // MLD always follows a hop-by-hop header.
  mld: ['130-132', '143'].map((type) => ({ protocol: 0, has: [[0, 1, '58'], [8, 1, type]] })), // prettier-ignore
  ndp: [{ protocol: ICMPV6, has: [[0, 1, NDP_TYPES]] }],
  corosync: [toPort(UDP, '5404-5412')],
  icmp: [
    { protocol: 1 },
    { protocol: ICMPV6, has: [[0, 1, `!= ${NDP_TYPES}`]] },
    // MLD
    { protocol: 0, has: [[0, 1, '58']] },
  ],
  dns: [...eitherDirection(UDP, '53'), ...eitherDirection(TCP, '53')],
  dhcp: ['67-68', '546-547'].map((ports) => toPort(UDP, ports)),
  vxlan: [toPort(UDP, '4789'), toPort(UDP, '8472')],
  esp: [
    { protocol: 50 },
    { protocol: 51, has: [[0, 1, '50']] },
    ...eitherDirection(UDP, '4500').map(({ has: fields = [] }): InnerMatch => ({
      protocol: UDP,
      has: [...fields, [4, 2, '> 9'], [8, 4, '!= 0']],
    })),
  ],
  tcp: [{ protocol: TCP }],
  udp: [{ protocol: UDP }],
  ipv4: [{}],
  ipv6: [{}],
  broadcast: null,
  multicast: null,
};

const ETHER_TYPE = rawField(ETHER_TYPE_OFFSET, 2);

/** Classes that are neither IP nor ARP. LLC frames have a length in place of a type. */
const LINK_LAYER_MATCHES: Readonly<Partial<Record<ProtocolClass, readonly string[]>>> = {
  bpdu: [`${BPDU_DESTINATIONS} ${ETHER_TYPE} < 0x0600`, PVST_DESTINATION],
  lacp: [`${ETHER_TYPE} 0x8809 ${rawField(NETWORK_OFFSET, 1)} 1`],
  isis: ['< 0x0600', '0x8870'].map((type) => `${ETHER_TYPE} ${type} ${rawField(NETWORK_OFFSET, 4)} ${ISIS_HEADER}`),
};

/** Matches SYN without ACK. */
const TCP_SYN: InnerMatch = { protocol: TCP, has: [[13, 1, '& 0x12 == 0x02']] };

/**
 * Returns the nftables match expressions for the double-tagged frames of a frame class (a fault's traffic filter). The
 * list is empty if the normal rules already match those frames.
 */
export function doubleTaggedMatches({ protocol, flow, opens }: FrameClass): readonly string[] {
  if (isArp(protocol)) return doubleTaggedArpMatches(protocol, flow);
  const linkLayer = protocol === undefined ? undefined : LINK_LAYER_MATCHES[protocol];
  if (linkLayer !== undefined) return linkLayer.map((match) => `${DOUBLE_TAGGED_MATCH} ${match}`);
  const inner = protocol === undefined ? null : IP_PROTOCOL_MATCHES[protocol];
  if (inner === null && flow === undefined && opens === undefined) return [];
  const flowProtocol = flow?.ipProtocol === undefined ? null : IP_PROTOCOL_MATCHES[flow.ipProtocol];
  const addresses = [flow?.source, flow?.destination].filter((each) => each !== undefined);
  return [IPV4, IPV6].flatMap((family) => {
    if (protocol === 'ipv4' && family !== IPV4) return [];
    if (protocol === 'ipv6' && family !== IPV6) return [];
    if (addresses.some((each) => each.includes(':') !== (family === IPV6))) return [];
    const etherTypeMatch = `${DOUBLE_TAGGED_MATCH} ${ETHER_TYPE} ${family.etherType}`;
    return (inner ?? [{}]).flatMap((classMatch) =>
      (flowProtocol ?? [{}]).map((flowMatch) =>
        [
          etherTypeMatch,
          ...innerMatches(classMatch, family),
          ...innerMatches(flowMatch, family),
          ...flowMatches(flow ?? {}, family),
          ...(opens === true ? innerMatches(TCP_SYN, family) : []),
        ].join(' '),
      ),
    );
  });
}

function innerMatches({ protocol, has: fields = [] }: InnerMatch, family: IpHeaderLayout): readonly string[] {
  if (protocol === undefined) return [];
  const protocolMatch = `${rawField(NETWORK_OFFSET + family.protocolOffset, 1)} ${protocol}`;
  if (fields.length === 0) return [protocolMatch];
  const transport = NETWORK_OFFSET + family.transportOffset;
  return [
    `${protocolMatch}${family.noOptionsMatch}`,
    ...fields.map(([offset, bytes, match]) => `${rawField(transport + offset, bytes)} ${match}`),
  ];
}

function flowMatches(flow: FlowClass, family: IpHeaderLayout): readonly string[] {
  const { source, destination, sourcePort, destinationPort } = flow;
  const transport = NETWORK_OFFSET + family.transportOffset;
  const address = (offset: number, text: string): string =>
    addressMatch(NETWORK_OFFSET + offset, family.addressBytes, text);
  return [
    ...(source === undefined ? [] : [address(family.sourceOffset, source)]),
    ...(destination === undefined ? [] : [address(family.destinationOffset, destination)]),
    ...(sourcePort === undefined ? [] : [`${rawField(transport, 2)} ${sourcePort}`]),
    ...(destinationPort === undefined
      ? []
      : [`${rawField(transport + DESTINATION_PORT_OFFSET, 2)} ${destinationPort}`]),
  ];
}

/** Gratuitous ARP is not supported here. It compares two fields, which nft can do only with named fields. */
function doubleTaggedArpMatches(protocol: ProtocolClass | undefined, flow: FlowClass = {}): readonly string[] {
  if (protocol === 'garp') return [];
  const operation = { 'arp-request': '1', 'arp-reply': '2' }[protocol as string];
  const { source, destination } = flow;
  const parts = [`${DOUBLE_TAGGED_MATCH} ${ETHER_TYPE} ${ARP.etherType}`];
  if (operation !== undefined) parts.push(`${rawField(NETWORK_OFFSET + ARP.operationOffset, 2)} ${operation}`);
  if (source !== undefined) parts.push(addressMatch(NETWORK_OFFSET + ARP.sourceOffset, 4, source));
  if (destination !== undefined) parts.push(addressMatch(NETWORK_OFFSET + ARP.destinationOffset, 4, destination));
  return [parts.join(' ')];
}

/** Returns a raw payload expression relative to the link-layer header, in bits, such as '@ll,160,16'. */
function rawField(offsetBytes: number, bytes: number): string {
  return `@ll,${8 * offsetBytes},${8 * bytes}`;
}

/** Matches an address or prefix, such as '10.0.0.1', '10.0.0.0/8' or 'fd00::2/64'. */
function addressMatch(offsetBytes: number, bytes: number, text: string): string {
  const [address = '', length = String(8 * bytes)] = text.split('/');
  const bits = 8n * BigInt(bytes);
  const mask = ((1n << BigInt(length)) - 1n) << (bits - BigInt(length));
  const value = BigInt(`0x${addressBytes(address).toString('hex')}`) & mask;
  return `${rawField(offsetBytes, bytes)} & 0x${mask.toString(16)} == 0x${value.toString(16)}`;
}

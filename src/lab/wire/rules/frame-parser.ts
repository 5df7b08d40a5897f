/**
 * An nftables chain that finds the network and transport headers of a frame, and describes them in the packet mark.
 *
 * The kernel parses frames with at most one VLAN tag. It does not look behind MPLS labels, and its handling of a
 * second tag or PPPoE differs between versions. nftables has no variable offsets, so such frames go through a state
 * machine with one rule for each state and position. All of their headers are multiples of four bytes long, so a
 * position is a number of words after the Ethernet header.
 */

/** nftables objects that the rules of several link directions share. */
export interface SharedRules {
  readonly name: string;
  /** Returns the commands that create the objects in a table, given as 'netdev <name>'. */
  readonly define: (table: string) => readonly string[];
}

/** The bit fields of the mark. The lowest four bits select a band, and the highest four belong to the fault rules. */
const FIELDS = {
  content: { shift: 4, bits: 4 },
  protocol: { shift: 8, bits: 8 },
  network: { shift: 16, bits: 4 },
  transport: { shift: 20, bits: 5 },
} as const;

export type ParsedFrame = Partial<Record<keyof typeof FIELDS, number>>;

/** The payload type behind the encapsulation. `opaque` may hide an IP packet, and `other` does not. */
export const CONTENT = { other: 0, ipv4: 1, ipv6: 2, opaque: 3 } as const;
/** The values of the `content` field while parsing. A frame that ends in such a state is opaque. */
const STATE = { etherType: 4, label: 5, afterLabels: 6, ppp: 7, ipv4: 8, ipv6: 9 } as const;

/** The position of a header that the kernel has found itself. */
export const BY_KERNEL = 0;
/** Values of the `transport` field that are not positions. */
export const TRANSPORT = { laterFragment: 30, unknown: 31 } as const;
/** A reserved IP protocol number. */
export const UNKNOWN_PROTOCOL = 255;

const MAX_TAGS = 3;
/** A tag or a label is one word, and PPPoE is two. */
const MAX_WORDS = 10;

const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, i) => from + i);

/** The positions at which the parser can find each kind of header. */
export const POSITIONS = {
  other: range(1, MAX_TAGS),
  ip: range(1, MAX_WORDS),
  transport: range(1 + 20 / 4, MAX_WORDS + 48 / 4),
} as const;

const STRIPPED_TAGS = '0x8100 , 0x88a8';
const LEGACY_TAGS = '0x9100 , 0x9200 , 0x9300';
const MPLS = '0x8847 , 0x8848';
const PPPOE_SESSION = '0x8864';
/** TRILL, batman-adv, bridged Ethernet, MACsec, PBB, FabricPath, VN-Tag, HSR, 802.1BR, NSH and 802.1CB. */
const OPAQUE_TYPES = '0x22f3 , 0x4305 , 0x6558 , 0x88e5 , 0x88e7 , 0x8903 , 0x8926 , 0x892f , 0x893f , 0x894f , 0xf1c1';

/**
 * Returns the conditions for an LLC frame that may hide an IP packet. It has the SAP of IP, or a SNAP header with an
 * EtherType (RFC 1042, 802.1H) or a bridged frame (RFC 2684). Vendor protocols, such as CDP and PVST+, have other OUIs.
 */
function listOpaqueLlc(position: number): readonly string[] {
  const isLlc = `${fieldAt(position, -2, 2)} { 0-0x05ff , 0x8870 }`;
  return [
    `${isLlc} ${fieldAt(position, 0, 1)} 0x06`,
    `${isLlc} ${fieldAt(position, 0, 6)} { 0xaaaa03000000 , 0xaaaa030000f8 , 0xaaaa030080c2 }`,
  ];
}

/** Returns the expression that is true if the parser has found these values. */
export function isParsedAs(values: ParsedFrame): string {
  return `meta mark & ${toHex(toMask(values))} == ${toHex(toMark(values))}`;
}

export function isNotParsedAs(values: ParsedFrame): string {
  return `meta mark & ${toHex(toMask(values))} != ${toHex(toMark(values))}`;
}

/** Returns a raw payload expression. `offset` is in bytes from a position, so the EtherType is at -2. */
export function fieldAt(position: number, offset: number, bytes: number): string {
  return `@ll,${8 * (14 + 4 * position + offset)},${8 * bytes}`;
}

function toMark(values: ParsedFrame): number {
  return Object.entries(FIELDS).reduce(
    (mark, [name, { shift }]) => mark | ((values[name as keyof ParsedFrame] ?? 0) << shift),
    0,
  );
}

function toMask(values: ParsedFrame): number {
  const used = Object.entries(FIELDS).filter(([name]) => name in values);
  return used.reduce((mask, [, { shift, bits }]) => mask | ((2 ** bits - 1) << shift), 0);
}

function toHex(value: number): string {
  return `0x${(value >>> 0).toString(16)}`;
}

function update(values: ParsedFrame): string {
  return `meta mark set meta mark & ${toHex(~toMask(values))} | ${toHex(toMark(values))}`;
}

/** The parser overwrites the whole mark. */
export const FRAME_PARSER: SharedRules = {
  name: 'parse',
  define(table) {
    const protocols = range(0, 255).map((protocol) => `${protocol} : ${toMark({ protocol })}`);
    return [
      `add map ${table} protocols { typeof @ll,0,8 : meta mark ; elements = { ${protocols.join(' , ')} } ; }`,
      `add map ${table} kernel_protocols { type inet_proto : mark ; elements = { ${protocols.join(' , ')} } ; }`,
      // Hop-by-hop options, routing, fragment, authentication and destination options (RFC 8200).
      `add set ${table} extension_headers { typeof @ll,0,8 ; elements = { 0 , 43 , 44 , 51 , 60 } ; }`,
      ...chainCommands(table, 'parse_encapsulated', encapsulationRules()),
      ...chainCommands(table, 'parse', plainFrameRules()),
    ];
  },
};

export function chainCommands(table: string, chain: string, rules: readonly string[]): readonly string[] {
  return [`add chain ${table} ${chain}`, ...rules.map((rule) => `add rule ${table} ${chain} ${rule}`)];
}

function plainFrameRules(): readonly string[] {
  const encapsulations = [LEGACY_TAGS, MPLS, PPPOE_SESSION, OPAQUE_TYPES].join(' , ');
  const [outerType, innerType] = [fieldAt(0, -2, 2), fieldAt(1, -2, 2)];
  const laterFragment = update({ transport: TRANSPORT.laterFragment });
  return [
    `${outerType} { ${encapsulations} } goto parse_encapsulated`,
    `${outerType} { ${STRIPPED_TAGS} } ${innerType} { ${STRIPPED_TAGS} , ${encapsulations} } goto parse_encapsulated`,
    ...listOpaqueLlc(0).map((condition) => `${condition} goto parse_encapsulated`),
    `meta mark set ${toMark({ protocol: UNKNOWN_PROTOCOL })}`,
    'meta mark set meta l4proto map @kernel_protocols',
    // On egress, the kernel does not look behind a tag that a packet socket has written.
    `${outerType} { ${STRIPPED_TAGS} } ${isParsedAs({ protocol: UNKNOWN_PROTOCOL })} goto parse_encapsulated`,
    `ip frag-off & 0x1fff != 0 ${laterFragment}`,
    `meta protocol ip6 frag frag-off != 0 ${laterFragment}`,
    // The kernel skips all extension headers except the authentication header (RFC 4302).
    `${isParsedAs({ protocol: 51, transport: BY_KERNEL })} meta mark set @th,0,8 map @protocols ${update({ transport: TRANSPORT.unknown })}`,
    `meta protocol ip ${update({ content: CONTENT.ipv4 })}`,
    `meta protocol ip6 ${update({ content: CONTENT.ipv6 })}`,
  ];
}

function encapsulationRules(): readonly string[] {
  const unknown = { protocol: UNKNOWN_PROTOCOL, transport: TRANSPORT.unknown };
  return [
    `meta mark set ${toMark({ content: STATE.etherType })}`,
    ...range(0, MAX_WORDS).flatMap((position) => [...transitionRules(position), ...ipHeaderRules(position)]),
    `${isParsedAs({ content: STATE.ipv4 })} ${update({ content: CONTENT.ipv4, ...unknown })} return`,
    `${isParsedAs({ content: STATE.ipv6 })} ${update({ content: CONTENT.ipv6, ...unknown })} return`,
    `meta mark set ${toMark({ content: CONTENT.opaque })}`,
  ];
}

/** Returns the rules that step over the header at one position. Earlier rules take precedence. */
function transitionRules(position: number): readonly string[] {
  const field = (offset: number, bytes: number): string => fieldAt(position, offset, bytes);
  const step = (state: number, condition: string, next: number, words = 0): string[] => {
    const target = position + words > MAX_WORDS ? { content: CONTENT.opaque } : { content: next, network: position + words }; // prettier-ignore
    const statement = `meta mark set ${toHex(toMark(target))}${next === CONTENT.other ? ' return' : ''}`;
    return [[isParsedAs({ content: state, network: position }), condition, statement].join(' ')];
  };
  const type = field(-2, 2);
  const afterEtherType = [
    ...step(STATE.etherType, `${type} { ${STRIPPED_TAGS} , ${LEGACY_TAGS} }`, STATE.etherType, 1),
    ...step(STATE.etherType, `${type} { ${MPLS} }`, STATE.label),
    ...step(STATE.etherType, `${type} ${PPPOE_SESSION}`, STATE.ppp, 2),
    ...step(STATE.etherType, `${type} 0x0800`, STATE.ipv4),
    ...step(STATE.etherType, `${type} 0x86dd`, STATE.ipv6),
    ...listOpaqueLlc(position).flatMap((condition) => step(STATE.etherType, condition, CONTENT.opaque)),
    ...step(STATE.etherType, `${type} != { ${OPAQUE_TYPES} }`, CONTENT.other),
  ];
  // The PPP protocol is in the place of the EtherType. Control protocols, such as LCP, start at 0x8000 (RFC 1661).
  const afterPppoe = [
    ...step(STATE.ppp, `${type} 0x0021`, STATE.ipv4),
    ...step(STATE.ppp, `${type} 0x0057`, STATE.ipv6),
    ...step(STATE.ppp, `${type} { 0x0281 , 0x0283 }`, STATE.label),
    ...step(STATE.ppp, `${type} & 0x8100 == 0x8000`, CONTENT.other),
  ];
  // MPLS does not name its payload. A pseudowire without a control word starts with a MAC address, which can look like
  // an IP version (RFC 4928). 0x45 would be a group address, and the other cases need more evidence.
  const isNotEthernet = `${field(12, 2)} != { 0x0800 , 0x0806 , 0x86dd , ${STRIPPED_TAGS} , ${MPLS} }`;
  const afterLabels = [
    ...step(STATE.afterLabels, `${field(0, 1)} 0x45`, STATE.ipv4),
    ...step(STATE.afterLabels, `${field(0, 1)} 0x46-0x4f ${isNotEthernet}`, STATE.ipv4),
    ...step(STATE.afterLabels, `${field(0, 1)} 0x60-0x6f ${isNotEthernet}`, STATE.ipv6),
  ];
  return [
    ...(position <= MAX_TAGS ? afterEtherType : []),
    ...(position >= 2 && position <= MAX_TAGS + 2 ? afterPppoe : []),
    ...step(STATE.label, `${field(2, 1)} & 1 == 0`, STATE.label, 1),
    ...step(STATE.label, `${field(2, 1)} & 1 == 1`, STATE.afterLabels, 1),
    ...(position > 0 ? afterLabels : []),
  ];
}

/** Returns the rules that find the protocol and the transport header, behind at most one short option. */
function ipHeaderRules(position: number): readonly string[] {
  if (position === BY_KERNEL) return [];
  const field = (offset: number, bytes = 1): string => fieldAt(position, offset, bytes);
  const finish = (family: 'ipv4' | 'ipv6', condition: string, protocolOffset: number, headerBytes?: number): string => {
    const transport = headerBytes === undefined ? TRANSPORT.unknown : position + headerBytes / 4;
    const found = toHex(toMark({ content: CONTENT[family], network: position, transport }));
    const state = isParsedAs({ content: STATE[family], network: position });
    return `${state} ${condition} meta mark set ${field(protocolOffset)} map @protocols meta mark set meta mark | ${found} return`;
  };
  const startsDatagram = `${field(6, 2)} & 0x1fff == 0`;
  const hasOneExtension = `${field(40)} != @extension_headers`;
  return [
    finish('ipv4', `${field(0)} 0x45 ${startsDatagram} ${field(9)} != 51`, 9, 20),
    finish('ipv4', `${field(0)} 0x46 ${startsDatagram} ${field(9)} != 51`, 9, 24),
    finish('ipv4', `${field(9)} != 51`, 9),
    finish('ipv4', `${field(0)} 0x45 ${startsDatagram}`, 20),
    finish('ipv6', `${field(6)} != @extension_headers`, 6, 40),
    finish('ipv6', `${field(6)} 44 ${hasOneExtension} ${field(42, 2)} & 0xfff8 == 0`, 40, 48),
    finish('ipv6', `${field(6)} != 44 ${hasOneExtension} ${field(41)} 0`, 40, 48),
    finish('ipv6', hasOneExtension, 40),
  ];
}

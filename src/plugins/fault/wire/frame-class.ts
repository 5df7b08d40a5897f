import { z } from 'zod';
import { joinFirst } from '../../../base/collections/lists.ts';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { count, size, formatSize, formatRatio } from '../../../input/scenario/units.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import {
  findNamedAddresses,
  isArp,
  listAddressFamilies,
  PROTOCOL_CLASSES,
  type FlowClass,
  type FrameClass,
  type ProtocolClass,
} from '../../../model/desired-state/desired-effect.ts';
import { isNodeName } from '../address-params.ts';
import type { FaultResolveContext, ResolvedFaultParams } from '../fault.ts';
import { textOrMap } from './text-or-map.ts';

const protocol: z.ZodType<ProtocolClass> = z
  .enum(PROTOCOL_CLASSES)
  .describe('traffic class to match, such as `bgp` or `vrrp`');

const anyAddress = z.union([z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()]);

const address = z
  .string()
  .refine(
    (text) => isNodeName(text) || anyAddress.safeParse(text).success,
    'expected an IP address or prefix such as 10.0.0.1 or 10.0.0.0/24, or a node',
  )
  .describe('an IP address, a prefix or a [node](#nodes-as-addresses)');

const port = count({ min: 0, max: 65535 }).describe('port number of TCP, UDP or another protocol with ports');

const flow = z
  .strictObject({
    source: address.optional(),
    destination: address.optional(),
    protocol: z.enum(['tcp', 'udp', 'icmp']).optional().describe('IP protocol; `icmp` matches both ICMP and ICMPv6'),
    'source-port': port.optional(),
    'destination-port': port.optional(),
  })
  .describe('match packets by address, protocol and port, in one direction only; the replies are a separate flow')
  .transform((input): FlowClass =>
    omitUndefined({
      source: input.source,
      destination: input.destination,
      ipProtocol: input.protocol,
      sourcePort: input['source-port'],
      destinationPort: input['destination-port'],
    }),
  );

/**
 * The YAML keys that define a frame class, which is a traffic filter such as "VRRP" or "TCP to port 179". Spread them
 * into the schema of a fault kind.
 */
export const frameClassKeys = {
  protocol: protocol.optional(),
  peer: address.optional().describe('match packets from or to this [node](#nodes-as-addresses), IP address or prefix'),
  flow: flow.optional(),
  'larger-than': size({ min: 0, max: 65535 })
    .optional()
    .describe('match IP packets larger than this size, including the IP header but not the Ethernet header'),
  connections: z
    .enum(['new'])
    .optional()
    .describe('`new` matches only TCP connection requests (SYN without ACK), so existing connections are not affected'),
};

export function toFrameClass(input: z.output<z.ZodObject<typeof frameClassKeys>>): FrameClass {
  return {
    ...omitUndefined({
      protocol: input.protocol,
      flow: input.flow,
      peer: input.peer,
      largerThanBytes: input['larger-than'],
    }),
    ...(input.connections !== undefined && { opens: true }),
  };
}

/** Returns whether the filter has no conditions, and so matches every frame. */
export function isEmptyFrameClass(match: FrameClass): boolean {
  return Object.keys(match).length === 0;
}

/** Parses `match: vrrp` or `match: {protocol: udp, flow: {...}, larger-than: 1400B}`. */
export const frameMatchSchema: z.ZodType<FrameClass> = textOrMap(protocol, z.strictObject(frameClassKeys)).transform(
  (input, context) => {
    const match = typeof input === 'string' ? { protocol: input } : toFrameClass(input);
    const rejection = isEmptyFrameClass(match)
      ? { message: "'match' is empty; set protocol, peer, flow, larger-than or connections" }
      : validateFrameClass(match);
    if (rejection !== undefined) {
      const { message, path = [] } = rejection;
      context.addIssue({ code: 'custom', message, path: [...path] });
    }
    return match;
  },
);

/** Returns a label such as 'vrrp, larger than 1400B'. */
export function describeFrameClass(match: FrameClass): string {
  const parts: string[] = [];
  if (match.protocol !== undefined) parts.push(match.protocol);
  if (match.flow !== undefined) parts.push(describeFlow(match, match.flow));
  if (match.peer !== undefined) parts.push(`traffic with ${describeHost(match, match.peer)}`);
  if (match.largerThanBytes !== undefined) {
    parts.push(`larger than ${formatSize(match.largerThanBytes)}`);
  }
  if (match.opens !== undefined) parts.push('new TCP connections');
  if (match.sourceMacs !== undefined) parts.push(`from ${match.sourceMacs.join(' or ')}`);
  return parts.join(', ');
}

function describeHost(match: FrameClass, host: string): string {
  const addresses = findNamedAddresses(match, host);
  return addresses === undefined ? host : `${host} (${joinFirst(addresses, 3)})`;
}

function describeFlow(
  match: FrameClass,
  { source, destination, ipProtocol, sourcePort, destinationPort }: FlowClass,
): string {
  const formatEnd = (host?: string, portNumber?: number): string =>
    `${host === undefined ? 'any' : describeHost(match, host)}${portNumber === undefined ? '' : ` port ${portNumber}`}`;
  const ends = `${formatEnd(source, sourcePort)} -> ${formatEnd(destination, destinationPort)}`;
  return ipProtocol === undefined ? ends : `${ipProtocol} ${ends}`;
}

/** Returns a prefix such as '30% of ' for the label of a filter, or an empty string if the ratio is 100%. */
export function formatRatioPrefix(ratio: number): string {
  return ratio === 1 ? '' : `${formatRatio(ratio)} of `;
}

type FlowTransport = NonNullable<FlowClass['ipProtocol']>;

interface FrameClassInfo {
  readonly about: string;
  readonly isIp: boolean;
  /** Set if the class exists in only one IP version. */
  readonly version?: 'IPv4' | 'IPv6';
  /**
   * The transports of the class. Empty if it runs directly on IP and has no ports. Absent if any transport is possible.
   */
  readonly transports?: readonly FlowTransport[];
}

const NON_IP = { isIp: false, transports: [] } as const;
/** Describes an IP class that uses only these transports. */
const overIp = (...transports: readonly FlowTransport[]): Omit<FrameClassInfo, 'about'> => ({ isIp: true, transports });

/** The description and properties of each class. Flow and size filters that contradict the properties are rejected. */
export const FRAME_CLASSES: Readonly<Record<ProtocolClass, FrameClassInfo>> = {
  bpdu: {
    ...NON_IP,
    about: 'spanning tree BPDUs of customer and provider bridges, and PVST+; not LLDP, which can use the same address',
  },
  lacp: { ...NON_IP, about: 'LACP (EtherType 0x8809, subtype 1)' },
  vrrp: { ...overIp(), about: "IP protocol 112, also behind an authentication header (keepalived's `auth_type AH`)" },
  ospf: { ...overIp(), about: 'OSPFv2 and OSPFv3' },
  'ospf-hello': { ...overIp(), about: 'OSPFv2 and OSPFv3 hello packets' },
  isis: { ...NON_IP, about: 'all IS-IS PDUs, including hellos that are padded to a jumbo MTU' },
  bfd: {
    ...overIp('udp'),
    about:
      'UDP ports 3784 (single-hop), 3785 (echo), 4784 (multihop), 6784 (LAG members) and 7784 (seamless BFD, both directions)',
  },
  bgp: { ...overIp('tcp'), about: 'TCP source or destination port 179' },
  arp: { ...NON_IP, about: 'all ARP, including gratuitous ARP' },
  'arp-request': { ...NON_IP, about: 'ARP requests, including gratuitous requests' },
  'arp-reply': { ...NON_IP, about: 'ARP replies, including gratuitous replies' },
  garp: { ...NON_IP, about: 'gratuitous ARP (the sender and target IP addresses are equal)' },
  igmp: { ...overIp(), version: 'IPv4', about: 'IPv4 multicast group membership' },
  mld: { ...overIp(), version: 'IPv6', about: 'IPv6 multicast group membership' },
  ndp: { ...overIp(), version: 'IPv6', about: 'IPv6 neighbor discovery (ICMPv6 types 133 to 137)' },
  corosync: {
    ...overIp('udp'),
    about: 'UDP ports 5404 to 5412, which cover all eight knet links and the udp and udpu transports',
  },
  icmp: { ...overIp('icmp'), about: 'ICMP and ICMPv6, except neighbor discovery, so IPv6 keeps working' },
  dns: { ...overIp('tcp', 'udp'), about: 'DNS queries and responses (UDP and TCP port 53)' },
  dhcp: { ...overIp('udp'), about: 'DHCP (UDP ports 67 and 68) and DHCPv6 (546 and 547), including relays' },
  vxlan: { ...overIp('udp'), about: 'UDP ports 4789 and 8472 (the Linux default)' },
  esp: {
    ...overIp('udp'),
    about: 'IPsec ESP: IP protocol 50, also behind an authentication header or in UDP port 4500; not IKE',
  },
  tcp: { ...overIp('tcp'), about: 'TCP' },
  udp: { ...overIp('udp'), about: 'UDP' },
  ipv4: { isIp: true, version: 'IPv4', about: 'IPv4 packets' },
  ipv6: { isIp: true, version: 'IPv6', about: 'IPv6 packets' },
  broadcast: { isIp: true, about: 'frames to ff:ff:ff:ff:ff:ff' },
  multicast: { isIp: true, about: 'frames to any Ethernet group address except broadcast' },
};

/**
 * Returns a validation error if the filter contradicts itself, so that no frame can match. The error's `path` names a
 * key of `frameClassKeys`.
 */
export function validateFrameClass(match: FrameClass): ParamRejection | undefined {
  const { protocol: protocolClass, flow: flowClass, largerThanBytes } = match;
  if (protocolClass !== undefined && !FRAME_CLASSES[protocolClass].isIp && largerThanBytes !== undefined) {
    const message = `'larger-than' applies only to IP packets, not to ${protocolClass} frames`;
    return { message, path: ['larger-than'] };
  }
  if (match.opens === true && !includesTcp(match)) {
    const actualProtocol = flowClass?.ipProtocol ?? protocolClass ?? '';
    const message = `'connections: new' applies only to TCP, not to ${actualProtocol}`;
    return { message, path: ['connections'] };
  }
  const message = flowClass && validateFlow(protocolClass, flowClass);
  if (message !== undefined) return { message, path: ['flow'] };
  const peerMessage = match.peer === undefined ? undefined : validateFlow(protocolClass, { source: match.peer });
  return peerMessage === undefined ? undefined : { message: peerMessage, path: ['peer'] };
}

/**
 * Looks up the addresses of the nodes that a fault's filter names.
 * @param at the YAML path of the filter within the fault's parameters
 */
export function resolveFrameClass<P extends { readonly match: FrameClass }>(
  params: P,
  lab: FaultResolveContext,
  at: YamlPath = [],
): ResolvedFaultParams<P> | ParamRejection | undefined {
  const { flow: flowClass, peer, protocol: protocolClass } = params.match;
  const hosts = [[flowClass?.source, 'flow', 'source'], [flowClass?.destination, 'flow', 'destination'], [peer, 'peer']] as const; // prettier-ignore
  const namedAddresses = [];
  const directions = peer === undefined ? undefined : lab.findGroupDirections?.(peer);
  if (directions !== undefined && flowClass?.source !== undefined) {
    const message = `'source' cannot be combined with a 'peer' that names the same nodes as 'node'`;
    return { message, hint: "remove 'peer', and set 'destination' instead", path: [...at, 'flow', 'source'] };
  }
  for (const [name, ...path] of hosts) {
    if (name === undefined || !isNodeName(name)) continue;
    const addresses = lab.addresses(name, [...at, ...path]);
    if (addresses === undefined) return undefined;
    namedAddresses.push({ name, addresses });
  }
  const named = { ...params.match, ...(namedAddresses.length > 0 && { namedAddresses }) };
  const match = directions === undefined ? named : toSourceFilter(named);
  const version = isArp(protocolClass) ? 'IPv4' : protocolClass && FRAME_CLASSES[protocolClass].version;
  const families = listAddressFamilies(match)?.filter(
    (each) => version === undefined || each === version.toLowerCase(),
  );
  if (families?.length !== 0) return { params: { ...params, match }, ...(directions && { directions }) };
  return {
    message: `no packet can match, because the filter mixes IPv4 and IPv6: ${describeFrameClass(match)}`,
    path: at,
  };
}

/** A packet between two members crosses the links of both. The fault hits it only once, where it arrives. */
function toSourceFilter({ peer, ...match }: FrameClass): FrameClass {
  return { ...match, flow: omitUndefined({ ...match.flow, source: peer }) };
}

/** Returns whether the class can contain TCP segments. */
function includesTcp({ protocol: protocolClass, flow: flowClass }: FrameClass): boolean {
  if (flowClass?.ipProtocol !== undefined && flowClass.ipProtocol !== 'tcp') return false;
  if (protocolClass === undefined) return true;
  const { isIp, transports } = FRAME_CLASSES[protocolClass];
  return isIp && (transports === undefined || transports.includes('tcp'));
}

function validateFlow(protocolClass: ProtocolClass | undefined, flowClass: FlowClass): string | undefined {
  const { ipProtocol, source, destination, sourcePort, destinationPort } = flowClass;
  if (Object.keys(flowClass).length === 0) return "'flow' is empty";
  const hasPorts = sourcePort !== undefined || destinationPort !== undefined;
  if (hasPorts && ipProtocol === 'icmp') return 'icmp has no ports';
  const [from, to] = [getIpVersion(source), getIpVersion(destination)];
  if (from !== undefined && to !== undefined && from !== to) {
    return `the source is ${from} but the destination is ${to}; use the same address family`;
  }
  if (protocolClass === undefined) return undefined;
  const flowVersion = from ?? to;
  if (isArp(protocolClass)) {
    if (hasPorts || ipProtocol !== undefined) {
      return `${protocolClass} frames have no ports or IP protocol; set only 'source' and 'destination' in the flow`;
    }
    return flowVersion === 'IPv6' ? `${protocolClass} has no IPv6 addresses` : undefined;
  }
  const { isIp, version, transports } = FRAME_CLASSES[protocolClass];
  if (!isIp) return `${protocolClass} frames have no IP addresses or ports`;
  if (version !== undefined && flowVersion !== undefined && version !== flowVersion) {
    return `${protocolClass} has no ${flowVersion} addresses`;
  }
  if (transports === undefined) return undefined;
  if (hasPorts && !transports.some((each) => each !== 'icmp')) return `${protocolClass} has no ports`;
  if (ipProtocol === undefined || transports.includes(ipProtocol)) return undefined;
  return `${protocolClass} does not run over ${ipProtocol}`;
}

function getIpVersion(host: string | undefined): 'IPv4' | 'IPv6' | undefined {
  if (host === undefined || isNodeName(host)) return undefined;
  return host.includes(':') ? 'IPv6' : 'IPv4';
}

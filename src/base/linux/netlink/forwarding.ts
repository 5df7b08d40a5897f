import { formatAddress } from '../../net/ip-address.ts';
import { catchError } from '../../errors/catch-error.ts';
import type { TrackedConnection } from '../../net/tracked-connection.ts';
import { readTextOrEmpty } from '../fs/read-or-default.ts';
import { decodeLink, decodeLinkKind, dumpLinks } from '../rtnetlink/link.ts';
import { ROUTE_HEADER_BYTES, RTA, RTM_ROUTE } from '../rtnetlink/route.ts';
import { listTranslatedConnections } from './conntrack.ts';
import { decodeAttributes } from './message.ts';
import { NETLINK_FAMILY, withNetlink } from './socket.ts';

/** Reads how the kernel forwards packets in the calling thread's network namespace. */

const TUNNEL_KINDS: ReadonlySet<string> = new Set(
  'amt bareudp erspan geneve gre gretap gtp ip6erspan ip6gre ip6gretap ip6tnl ipip l2tpeth ovpn ovpn-dco ppp sit tun vti vti6 vxlan wireguard xfrm'.split(' '),
); // prettier-ignore
const AF_MPLS = 28;
const XFRM_MSG_GETSA = 0x12;
/** The offset of `mode` in struct xfrm_usersa_info (linux/xfrm.h). Mode 0 is transport mode. */
const XFRM_MODE_OFFSET = 214;

/** Returns a description of one tunnel, such as 'the tunnel interface vx0', or undefined if there is none. */
export function findTunnel(): string | undefined {
  const name = withNetlink((socket) =>
    socket.dump(dumpLinks(), (message) => {
      const link = decodeLink(message);
      return link.adminUp && TUNNEL_KINDS.has(decodeLinkKind(message)) ? link.name : undefined;
    }),
  ).find((each) => each !== undefined);
  if (name !== undefined) return `the tunnel interface ${name}`;
  return hasIpsecTunnel() ? 'an IPsec tunnel' : undefined;
}

function hasIpsecTunnel(): boolean {
  const request = { description: 'list IPsec states', type: XFRM_MSG_GETSA, flags: 0, body: Buffer.alloc(0) };
  const listTunnelFlags = (): readonly boolean[] =>
    withNetlink(
      (socket) => socket.dump(request, ({ body }) => body.readUInt8(XFRM_MODE_OFFSET) !== 0),
      NETLINK_FAMILY.XFRM,
    );
  return catchError('EPROTONOSUPPORT', listTunnelFlags)?.includes(true) ?? false;
}

/** Returns whether a route switches MPLS labels or has an encapsulation, such as SRv6. */
export function hasEncapsulatingRoute(): boolean {
  const request = { description: 'list routes', type: RTM_ROUTE.GET, flags: 0, body: Buffer.alloc(ROUTE_HEADER_BYTES) };
  return withNetlink((socket) =>
    socket.dump(
      request,
      ({ body }) => body.readUInt8(0) === AF_MPLS || decodeAttributes(body, ROUTE_HEADER_BYTES).has(RTA.ENCAP),
    ),
  ).includes(true);
}

/** Returns the real endpoints of the connections that NAT or IPVS redirects. */
export function listRedirectedConnections(): readonly Pick<TrackedConnection, 'client' | 'server'>[] {
  // The columns are the protocol, and the address and port of the client, the service and the server.
  const balanced = [...readTextOrEmpty('/proc/thread-self/net/ip_vs_conn').matchAll(IPVS_CONNECTION)].map(
    ([, client = '', server = '']) => ({ client: parseHexAddress(client), server: parseHexAddress(server) }),
  );
  // A dump would load the conntrack modules.
  const isTracking = Number(readTextOrEmpty('/proc/sys/net/netfilter/nf_conntrack_count')) > 0;
  return [...balanced, ...(isTracking ? listTranslatedConnections() : [])];
}

const IPVS_CONNECTION = /^\S+ +([\da-f:]{8,}) +\S+ +\S+ +\S+ +([\da-f:]{8,}) /gimu;

function parseHexAddress(text: string): string {
  return formatAddress(Buffer.from(text.replaceAll(':', ''), 'hex'));
}

/** Returns the number of IPv4 and IPv6 packets that the namespace has routed. */
export function countRoutedPackets(): number {
  const [, names = '', values = ''] =
    /^Ip: (.*)\nIp: (.*)$/mu.exec(readTextOrEmpty('/proc/thread-self/net/snmp')) ?? [];
  const ipv4 = values.split(' ')[names.split(' ').indexOf('ForwDatagrams')];
  const ipv6 = /^Ip6OutForwDatagrams\s+(\d+)$/mu.exec(readTextOrEmpty('/proc/thread-self/net/snmp6'))?.[1];
  return Number(ipv4 ?? 0) + Number(ipv6 ?? 0);
}

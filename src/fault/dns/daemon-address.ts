/** The default of `resolver`. */
const LOOPBACK = '127.0.0.1';

/**
 * Returns the address at which the proxy reaches the daemon. `udpTable` is the node's /proc/net/udp. A daemon that does
 * not listen on the loopback is found if it has exactly one address.
 * @throws if the node listens on port 53, but only at other addresses
 */
export function findDnsDaemonAddress(resolver: string, udpTable: string): string {
  const listenAddresses = [...udpTable.matchAll(/^\s*\d+: ([0-9A-F]{8}):0035 /gmu)].map(
    ([, hex = '']) => Buffer.from(hex, 'hex').reverse().join('.'),
  );
  const [first, ...others] = new Set(listenAddresses);
  // Without an IPv4 socket, the daemon may use a dual-stack socket or may start later.
  if (
    first === undefined ||
    listenAddresses.includes(resolver) ||
    listenAddresses.includes('0.0.0.0')
  )
    return resolver;
  if (resolver === LOOPBACK && others.length === 0) return first;
  throw new Error(
    `no name server listens at ${resolver}:53; set 'resolver' to one of ${[first, ...others].join(', ')}`,
  );
}

/** The default value of the `resolver` parameter of the `dns` fault. */
const LOOPBACK = '127.0.0.1';

/**
 * Returns the address to which the fault's proxy forwards DNS queries. This is normally `resolver`. If `resolver` is
 * the default and the daemon listens on exactly one other address, that address is returned. `udpTable` is the content
 * of the node's /proc/net/udp.
 * @throws if the node listens on port 53, but no usable address is found
 */
export function findDnsDaemonAddress(resolver: string, udpTable: string): string {
  const listenAddresses = [...udpTable.matchAll(/^\s*\d+: ([0-9A-F]{8}):0035 /gmu)].map(([, hex = '']) =>
    Buffer.from(hex, 'hex').reverse().join('.'),
  );
  const [first, ...others] = new Set(listenAddresses);
  // Without an IPv4 socket, the daemon may use a dual-stack socket or may start later.
  if (first === undefined || listenAddresses.includes(resolver) || listenAddresses.includes('0.0.0.0')) return resolver;
  if (resolver === LOOPBACK && others.length === 0) return first;
  throw new Error(
    `no name server listens at ${resolver}:53; set 'resolver' to one of ${[first, ...others].join(', ')}`,
  );
}

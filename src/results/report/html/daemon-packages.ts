/** Debian packages that provide a daemon. A run also records the versions of tools, which rarely explain a result. */
const DAEMON_PACKAGES: ReadonlySet<string> = new Set([
  ...['frr', 'bird2', 'bird3', 'exabgp', 'gobgpd', 'openbgpd', 'babeld'],
  ...['keepalived', 'conntrackd', 'openvswitch-switch', 'lldpd', 'radvd', 'strongswan', 'openvpn'],
  ...['corosync', 'corosync-qdevice', 'corosync-qnetd', 'pacemaker'],
  ...['etcd-server', 'galera-arbitrator-4', 'mariadb-server', 'postgresql', 'redis-server'],
  ...['haproxy', 'nginx', 'nginx-core', 'nginx-extras', 'nginx-full', 'nginx-light', 'apache2'],
  ...['bind9', 'unbound', 'dnsmasq', 'isc-dhcp-server', 'kea-dhcp4-server', 'chrony'],
]);

export function isDaemonPackage(name: string): boolean {
  return DAEMON_PACKAGES.has(name);
}

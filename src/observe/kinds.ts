/** The list of all observer kinds. */
export { address } from './address/address.ts';
export { arp } from './arp/arp.ts';
export { assertions } from './assertions/assertions.ts';
export { bfd } from './bfd/bfd.ts';
export { bgp } from './bgp/bgp.ts';
export { bond } from './bond/bond.ts';
export { conntrack } from './conntrack/conntrack.ts';
export { isis } from './isis/isis.ts';
export { link } from './link/link.ts';
export { ospf } from './ospf/ospf.ts';
export { quorum } from './quorum/quorum.ts';
export { replication } from './replication/replication.ts';
export { routes } from './routes/routes.ts';
export { stp } from './stp/stp.ts';
export { traffic } from './traffic/traffic.ts';
export { values } from './values/values.ts';
export { vrrp } from './vrrp/vrrp.ts';

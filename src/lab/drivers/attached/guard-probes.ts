import { decodeAddress, dumpAddressesRequest } from '../../../base/linux/rtnetlink/address.ts';
import { readRoutes } from '../../../base/linux/rtnetlink/route.ts';
import { unique } from '../../../base/collections/lists.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { toHostAddress } from '../../../base/net/ip-prefix.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { runNft, withNodeNetlink } from '../../undo/network.ts';
import { NODE_RULES } from '../../wire/rules/rule-location.ts';
import type { StartedNode } from '../lab.ts';
import { classifyInterfaces } from './node-interfaces.ts';

export const PROBE_GUARD_TABLE: string = `inet ${NODE_RULES.table}_probes`;

const FAMILIES = {
  ipv4: { header: 'ip', ping: 'icmp type echo-request' },
  ipv6: { header: 'ip6', ping: 'icmpv6 type echo-request' },
} as const;
/** After source NAT, so that a node can still share its management address with the lab. */
const PRIORITY = 200;

/**
 * A node that lacks a route in the lab uses its default route, which leads to the machine's network. This drops the UDP
 * packets and pings that would go there from an address of the lab.
 */
export function guardProbes(node: StartedNode, topology: Topology): void {
  const rules = withNodeNetlink(node, (socket) => {
    const addresses = socket.dump(dumpAddressesRequest(), decodeAddress);
    const hops = readRoutes(socket).flatMap((route) => (route.prefix.endsWith('/0') ? route.hops : []));
    return classifyInterfaces(socket, node.name, topology).management.flatMap(({ index }) => {
      const gateways = unique(hops.flatMap(({ ifindex, gateway }) => (ifindex === index ? (gateway ?? []) : [])));
      const own = addresses.flatMap((each) => (each.index === index ? toHostAddress(each.address) : []));
      return gateways.flatMap((gateway) => listRules(index, gateway, own));
    });
  });
  if (rules.length === 0) return;
  const chain = `chain exit { type filter hook postrouting priority ${PRIORITY};\n${rules.join('\n')}\n}`;
  runNft(node, `table ${PROBE_GUARD_TABLE} {\n${chain}\n}`);
}

function listRules(index: number, gateway: string, ownAddresses: readonly string[]): readonly string[] {
  const family = getIpFamily(gateway);
  const { header, ping } = FAMILIES[family];
  const sources = ownAddresses
    .filter((each) => getIpFamily(each) === family)
    .map((each) => `${header} saddr != ${each}`);
  const match = `oif ${index} rt ${header} nexthop ${gateway} ${header} daddr != ${gateway} ${sources.join(' ')}`;
  return [`${match} meta l4proto udp drop`, `${match} ${ping} drop`];
}

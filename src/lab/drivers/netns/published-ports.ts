import { getIpFamily } from '../../../base/net/ip-address.ts';
import { runNft } from '../../undo/network.ts';
import {
  getHostNode,
  listPublishedPorts,
  type PublishedPort,
} from '../../../model/topology/container/container-networks.ts';
import type { StartedNode } from '../lab.ts';
import type { Topology } from '../../../model/topology/topology.ts';

/**
 * Makes the host node forward its published ports and nothing else, in all of its boots. It uses NAT and not a proxy, so
 * a connection succeeds only if the service accepts it. As with Docker's proxy, the service sees the gateway's address.
 */
export function forwardPublishedPorts(topology: Topology, nodes: readonly StartedNode[]): void {
  const host = nodes.find(({ name }) => name === getHostNode(topology));
  if (host === undefined) return;
  const table = `table inet chaos-host {
    chain ports { }
    chain prerouting { type nat hook prerouting priority dstnat; ip daddr 127.0.0.0/8 accept; jump ports; }
    chain output { type nat hook output priority -100; ip6 daddr ::1 accept; jump ports; }
    chain postrouting { type nat hook postrouting priority srcnat; ct status dnat masquerade; }
    chain forward { type filter hook forward priority filter; policy drop; ct status dnat accept; }
  }\n`;
  const rules = listPublishedPorts(topology).flatMap(buildRules);
  const apply = (): void => {
    runNft(host, table);
    for (let start = 0; start < rules.length; start += RULES_PER_TRANSACTION) {
      runNft(host, rules.slice(start, start + RULES_PER_TRANSACTION).join('\n'));
    }
  };
  apply();
  host.onNetnsReplaced?.(apply);
}

/** Without root, a transaction must fit the default send buffer of a socket. */
const RULES_PER_TRANSACTION = 200;

function buildRules({ hostPort, hostAddress, addresses, port, protocol }: PublishedPort): readonly string[] {
  const match = `add rule inet chaos-host ports ${protocol} dport ${hostPort}`;
  const destination = hostAddress === undefined ? 'fib daddr type local' : `ip daddr ${hostAddress}`;
  return addresses.flatMap((address) => {
    if (getIpFamily(address) === 'ipv4') return `${match} ${destination} dnat ip to ${address}:${port}`;
    return hostAddress === undefined ? `${match} ${destination} dnat ip6 to [${address}]:${port}` : [];
  });
}

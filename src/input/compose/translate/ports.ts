import { isIpAddress } from '../../../base/net/ip-prefix.ts';
import { appendTo } from '../../../base/collections/maps.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import type { PublishedPort } from '../../../model/topology/container/container-networks.ts';
import type { ServiceReplica, Translation } from './translation.ts';

/** The network through which the host reaches a replica's ports. */
export interface PortTarget extends Pick<PublishedPort, 'host' | 'addresses'> {
  readonly network: string;
  readonly defaultHostAddress: string | undefined;
}

/** Docker takes ports from the kernel's default ephemeral range. */
const EPHEMERAL_PORTS = '32768-60999';

/** Returns the published ports by network. A replica without a target has only internal networks, or none. */
export function publishPorts(
  replicas: readonly ServiceReplica[],
  getTarget: (replica: ServiceReplica) => PortTarget | undefined,
  translation: Translation,
): ReadonlyMap<string, readonly PublishedPort[]> {
  const requests = replicas.flatMap((replica) =>
    (replica.service.ports ?? []).map((port, index) => {
      const range = ['', '0'].includes(port.published ?? '') ? EPHEMERAL_PORTS : (port.published ?? '');
      const [first = NaN, last = first] = range.split('-').map(Number);
      return { replica, port, range, first, last, path: [...replica.path, 'ports', index] };
    }),
  );
  const byNetwork = new Map<string, PublishedPort[]>();
  const owners = new Map<string, { readonly node: string; readonly address: string }[]>();
  const nextPorts = new Map<string, number>();
  // Fixed ports come first, so that a range does not take one of them.
  for (const request of requests.sort((a, b) => Number(a.first < a.last) - Number(b.first < b.last))) {
    const { replica, port, range, first, last, path } = request;
    const [{ node }, { protocol }, target] = [replica, port, getTarget(replica)];
    const address = (port.host_ip || target?.defaultHostAddress) ?? '0.0.0.0';
    if (protocol !== 'tcp' && protocol !== 'udp') {
      translation.refuse(path, { message: `cannot publish a port of protocol '${protocol}'`, expected: 'tcp or udp' });
    } else if (![first, last, port.target].every(isPort) || first > last || !isIpAddress(address)) {
      translation.refuse(path, { message: `invalid published port ${address}:${range}:${port.target}` });
    } else if (target === undefined) {
      const message = `${replica.serviceName} has no network with a gateway, so its ports are not published, as in Docker`;
      translation.notify(path, 'ports', message);
    } else if (getIpFamily(address) === 'ipv6') {
      translation.notify(path, 'ports', `ports on the IPv6 host address ${address} are not published`);
    } else {
      const findOwner = (number: number): string | undefined =>
        owners
          .get(`${number}/${protocol}`)
          ?.find((other) => [address, '0.0.0.0'].includes(other.address) || address === '0.0.0.0')?.node;
      const rangeKey = `${address}:${range}/${protocol}`;
      let hostPort = nextPorts.get(rangeKey) ?? first;
      while (hostPort < last && findOwner(hostPort) !== undefined) hostPort++;
      nextPorts.set(rangeKey, hostPort);
      const owner = findOwner(hostPort);
      if (owner !== undefined) {
        const hint = 'give each container its own host port, or a range such as 8080-8089:80';
        translation.refuse(path, { message: `host port ${range}/${protocol} is already published by ${owner}`, hint });
        continue;
      }
      appendTo(owners, `${hostPort}/${protocol}`, { node, address });
      const { host, addresses, network } = target;
      const hostAddress = address === '0.0.0.0' ? {} : { hostAddress: address };
      appendTo(byNetwork, network, { host, hostPort, ...hostAddress, node, addresses, port: port.target, protocol });
    }
  }
  return byNetwork;
}

function isPort(number: number): boolean {
  return Number.isInteger(number) && number >= 1 && number <= 65_535;
}

import { formatIpv4, parseIpv4 } from '../../../net/ip-address.ts';
import type { ManagementInterface } from '../../topology.ts';
import type { LabFile } from '../lab-file.ts';
import { deriveMac } from './mac.ts';
import type { ParsedNode } from '../nodes/read-node.ts';

/** containerlab's default. The first address belongs to the bridge. */
const DEFAULT_SUBNET = '172.20.20.0/24';

/**
 * Returns each node's management address. Nodes without `mgmt-ipv4` get addresses from `mgmt.ipv4-subnet` in file
 * order.
 */
export function assignManagementAddresses(
  lab: LabFile,
  nodes: readonly Pick<ParsedNode, 'node'>[],
  { isRunning }: { readonly isRunning: boolean },
): ReadonlyMap<string, ManagementInterface> {
  const subnetPath = findKey(lab, ['mgmt'], 'ipv4-subnet');
  const configuredSubnet = lab.textAt(subnetPath) ?? '';
  // Docker has already accepted the settings of a running lab.
  const subnet = isRunning || ['', 'auto'].includes(configuredSubnet) ? DEFAULT_SUBNET : configuredSubnet;
  const [base = '', prefix = ''] = subnet.split('/');
  const networkAddress = parseIpv4(base);
  const prefixLength = Number(prefix);
  if (networkAddress === undefined || !Number.isInteger(prefixLength) || prefixLength < 1 || prefixLength > 30) {
    const message = `'${subnet}' is not a valid IPv4 subnet`;
    lab.reportProblem(subnetPath, { message, expected: DEFAULT_SUBNET });
    return new Map();
  }
  // containerlab fails if the subnet is full. chaos enlarges the subnet instead.
  const maxPrefixLength = 32 - Math.ceil(Math.log2(nodes.length + 3));
  const configured = isRunning ? new Map<string, string>() : readConfiguredAddresses(lab, nodes);
  const usedAddresses = new Set(configured.values());
  let next = networkAddress + 2;
  return new Map(
    nodes.map(({ node: { name } }) => {
      let address = configured.get(name);
      if (address === undefined) {
        while (usedAddresses.has(formatIpv4(next))) next++;
        address = formatIpv4(next++);
      }
      const management = {
        address: `${address}/${Math.min(prefixLength, maxPrefixLength)}`,
        mac: deriveMac(name, 'eth0'),
      };
      return [name, management] as const;
    }),
  );
}

/**
 * Returns `mgmt-ipv4` by node. The key is not inherited. It must be valid and unique, because routers may use it as
 * their router ID.
 */
function readConfiguredAddresses(
  lab: LabFile,
  nodes: readonly Pick<ParsedNode, 'node'>[],
): ReadonlyMap<string, string> {
  const owners = new Map<string, string>();
  for (const { node } of nodes) {
    const path = findKey(lab, ['topology', 'nodes', node.name], 'mgmt-ipv4');
    const address = lab.textAt(path) ?? '';
    if (address === '') continue;
    const owner = owners.get(address);
    if (parseIpv4(address) === undefined) {
      const expected = 'an address without a prefix length, such as 172.20.20.2';
      lab.reportProblem(path, { message: `'${address}' is not a valid IPv4 address`, expected });
    } else if (owner !== undefined) {
      lab.reportProblem(path, { message: `'${address}' is already used by '${owner}'` });
    } else owners.set(address, node.name);
  }
  return new Map([...owners].map(([address, name]) => [name, address]));
}

/** Earlier versions of containerlab wrote these keys with an underscore. */
function findKey(lab: LabFile, parent: readonly string[], key: string): readonly string[] {
  return [...parent, lab.keysAt(parent).includes(key) ? key : key.replace('-', '_')];
}

import { withNetlink } from '../../../base/linux/netlink/socket.ts';
import { decodeAddress, dumpAddressesRequest } from '../../../base/linux/rtnetlink/address.ts';
import { toHostAddress } from '../../../base/net/ip-prefix.ts';
import { isPoweredOff, type LabEvent, type StartedLab } from '../lab.ts';

/**
 * Returns a notice for each automatic address that a second node has too. The lab file does not show the addresses that
 * scripts and daemons add, so only the running lab can reveal such a conflict.
 */
export function findAddressConflicts(lab: StartedLab): readonly Extract<LabEvent, { type: 'notice' }>[] {
  const { nodes } = lab.topology;
  const owners = new Map(
    nodes.flatMap(({ name, addresses = [] }) =>
      addresses.flatMap((each) =>
        each.isAutomatic ? [[toHostAddress(each.address), { name, ...each }] as const] : [],
      ),
    ),
  );
  if (owners.size === 0) return [];
  return nodes.flatMap(({ name }) => {
    const node = lab.node(name);
    if (isPoweredOff(node)) return [];
    const present = node.inNet(() => withNetlink((socket) => socket.dump(dumpAddressesRequest(), decodeAddress)));
    return [...new Set(present.map(({ address }) => toHostAddress(address)))].flatMap((host) => {
      const owner = owners.get(host);
      if (owner === undefined || owner.name === name) return [];
      const message = `a script or daemon added ${host}, which is also the automatic address of ${owner.name}:${owner.interface}; choose another address, or set that interface's address in the link's ipv4 field`;
      return [{ type: 'notice', node: name, key: 'addresses', message } as const];
    });
  });
}

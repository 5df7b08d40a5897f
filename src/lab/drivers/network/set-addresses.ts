import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import { withNetlink } from '../../../base/linux/netlink/socket.ts';
import { addAddressRequest } from '../../../base/linux/rtnetlink/address.ts';
import { listLinks } from '../../../base/linux/rtnetlink/link.ts';
import { addDefaultRoute } from '../../../base/linux/rtnetlink/route.ts';
import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import { addressBytes } from '../../../base/net/ip-address.ts';
import { getPrefixLength, toHostAddress } from '../../../base/net/ip-prefix.ts';
import type { StartedNode } from '../lab.ts';

/** Adds the node's automatic addresses, those from its links, and its default routes. It starts no process in the node. */
export function setAddresses({ name, topology, netnsFd }: Pick<StartedNode, 'name' | 'topology' | 'netnsFd'>): void {
  const { addresses = [], networking } = topology;
  if (addresses.length === 0) return;
  inNetns(netnsFd, () => {
    withNetlink((socket) => {
      const indexes = new Map(listLinks(socket).map((link) => [link.name, link.index]));
      for (const { interface: device, address } of addresses) {
        try {
          const index = indexes.get(device);
          if (index === undefined) throw new Error('the interface does not exist');
          socket.request([addAddressRequest(index, addressBytes(toHostAddress(address)), getPrefixLength(address))]);
        } catch (error) {
          throw new ChaosError(
            'lab-failed',
            `node '${name}': cannot add ${address} to ${device}: ${errorMessage(error)}`,
            {
              hint: "check the link's addresses and the node's sysctls in the lab file",
            },
          );
        }
      }
      for (const gateway of networking?.gateways ?? []) socket.request([addDefaultRoute(addressBytes(gateway))]);
    });
  });
}

import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import { withNetlink, type NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import {
  decodeVeth,
  dumpLinks,
  configureWireEnd,
  moveAndRenameLink,
  type VethInfo,
} from '../../../base/linux/rtnetlink/link.ts';
import type { WireEndpoint } from './wire.ts';
import type { WireEndSpec } from '../link-namespace.ts';

/**
 * Takes over veth pairs that another tool (containerlab) has created. One end of each pair is in a node. The other end
 * is moved from the tool's namespace into the link namespace.
 */
export function adoptVethPairs(endpoints: readonly WireEndpoint[], linkNetnsFd: number): void {
  for (const { end } of endpoints) {
    const { spec, device, deviceIfindex } = end;
    const { hostEnd } = spec;
    if (hostEnd === undefined) continue;
    end.nodeIfindex = withNetlinkIn(spec.netnsFd, (socket) => {
      const { index } = requireInterface(socket, spec.interface, spec.node);
      socket.request([configureWireEnd(index, spec.mtu, `${spec.node}:${spec.interface}`)]);
      return index;
    });
    withNetlinkIn(hostEnd.netnsFd, (socket) => {
      const { index } = requireInterface(socket, hostEnd.device, 'the host');
      const destination = { name: device, index: deviceIfindex, netnsFd: linkNetnsFd };
      socket.request([moveAndRenameLink(index, destination)]);
    });
  }
}

/** Returns the current index of a node's interface, or undefined if it is not in the node's namespace. */
export function findNodeIfindex({ netnsFd, interface: name }: WireEndSpec): number | undefined {
  return withNetlinkIn(netnsFd, (socket) => findLink(socket, name)?.index);
}

/** @throws if there is no interface with this name */
export function requireInterface(socket: NetlinkSocket, name: string, namespaceLabel: string): VethInfo {
  const link = findLink(socket, name);
  if (link === undefined) throw new Error(`interface '${name}' does not exist in ${namespaceLabel}`);
  return link;
}

function findLink(socket: NetlinkSocket, name: string): VethInfo | undefined {
  return socket.dump(dumpLinks(), decodeVeth).find((each) => each.name === name);
}

function withNetlinkIn<T>(netnsFd: number, body: (socket: NetlinkSocket) => T): T {
  return inNetns(netnsFd, () => withNetlink(body));
}

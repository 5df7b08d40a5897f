import { withFile } from '../../../base/linux/fs/with-file.ts';
import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { decodeVeth, dumpLinks, type VethInfo } from '../../../base/linux/rtnetlink/link.ts';
import { lookUpNsid } from '../../../base/linux/rtnetlink/nsid.ts';
import { getDeviceName, listNodeInterfaces, type Topology } from '../../../model/topology/topology.ts';

/** containerlab 0.79 marks its interfaces with such an alternative name, also those of `containerlab tools`. */
const OWNER_PREFIX = 'clab-o-';

/** The interfaces of a container, by who has created them. */
export interface NodeInterfaces {
  /** containerlab has added these. */
  readonly links: readonly VethInfo[];
  /** Docker has added these. */
  readonly management: readonly VethInfo[];
  /** The node has created these itself. The loopback is one of them. */
  readonly own: readonly VethInfo[];
}

/**
 * @param socket a socket in the node's network namespace
 * @param hostNetns the path of the machine's network namespace. The default is right in the engine
 */
export function classifyInterfaces(
  socket: NetlinkSocket,
  node: string,
  topology: Topology,
  hostNetns = `/proc/${process.ppid}/ns/net`,
): NodeInterfaces {
  const devices = listNodeInterfaces(node, topology.links).map((name) =>
    getDeviceName(topology, { node, interface: name }),
  );
  const all = socket.dump(dumpLinks(), decodeVeth);
  // The dump has given each peer's namespace an ID.
  const hostNsid = withFile(hostNetns, 'r', (fd) => lookUpNsid(socket, fd));
  const {
    links = [],
    management = [],
    own = [],
  } = Object.groupBy(all, ({ name, altNames, peerNsid }) => {
    if (devices.includes(name) || altNames.some((each) => each.startsWith(OWNER_PREFIX))) return 'links';
    return peerNsid === hostNsid || (name === 'eth0' && peerNsid !== undefined) ? 'management' : 'own';
  });
  return { links, management, own };
}

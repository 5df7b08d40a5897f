import { DatagramReceiver } from '../../../base/linux/socket/datagram-receiver.ts';
import { ERRNO, lastErrno, libc } from '../../../base/linux/syscall/libc.ts';
import { subscribeToNetlinkGroups } from '../../../base/linux/netlink/events.ts';
import { NETLINK_OPTION, setNetlinkOption } from '../../../base/linux/netlink/socket.ts';
import { FILTER_GROUPS, isMissingFromKernel } from '../../../base/linux/netlink/packet-filters.ts';
import { SOL } from '../../../base/linux/socket/socket-options.ts';
import type { WatchedNodes, WatchedNode } from './watched-nodes.ts';

/** Reports the nodes whose nftables rules or IPsec policies have changed. */
export class FilterListener {
  readonly fds: readonly number[] = FILTER_GROUPS.flatMap(([family, group]) => subscribeIfSupported(family, group));
  // Only the namespace of a message matters, so its content may be truncated.
  readonly #receiver = new DatagramReceiver({ batchSize: 32, dataBytes: 64, addressBytes: 0 });

  takeChangedNodes(nodes: WatchedNodes): ReadonlySet<WatchedNode> {
    const changed = new Set<WatchedNode>();
    for (const fd of this.fds) {
      for (;;) {
        const count = this.#receiver.receive(fd);
        if (count < 0 && lastErrno() !== ERRNO.ENOBUFS) break;
        // Events were lost, so any node may have changed.
        if (count < 0) for (const node of nodes.all()) changed.add(node);
        for (let k = 0; k < count; k++) {
          const nsidOffset = this.#receiver.controlOffset(k, SOL.NETLINK, NETLINK_OPTION.LISTEN_ALL_NSID);
          const node = nsidOffset < 0 ? undefined : nodes.byNsid(this.#receiver.control.readInt32LE(nsidOffset));
          if (node !== undefined) changed.add(node);
        }
      }
    }
    return changed;
  }

  close(): void {
    for (const fd of this.fds) libc.close(fd);
  }
}

function subscribeIfSupported(family: number, group: number): readonly number[] {
  try {
    const fd = subscribeToNetlinkGroups(family, [group]);
    setNetlinkOption(fd, NETLINK_OPTION.LISTEN_ALL_NSID, 1);
    return [fd];
  } catch (error) {
    if (isMissingFromKernel(error)) return [];
    throw error;
  }
}

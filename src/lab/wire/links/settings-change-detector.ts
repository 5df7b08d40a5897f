import { errorCode } from '../../../base/errors/chaos-error.ts';
import { NETLINK_OPTION, NetlinkSocket, setNetlinkOption } from '../../../base/linux/netlink/socket.ts';
import { SettingsSnapshotReader } from '../../../base/linux/rtnetlink/settings-snapshot.ts';
import type { WatchedNode } from './watched-nodes.ts';

/** Each node needs seven file descriptors. Further nodes are read completely at every poll. */
const MAX_NODES = 32;

interface NodeSnapshots {
  readonly reader: SettingsSnapshotReader;
  latest?: string;
  /** True if the two latest snapshots were equal, so the caller has read the node while it did not change. */
  isStable: boolean;
}

/**
 * Tells whether a node's settings may have changed without a netlink event. This costs much less than reading them,
 * which would be most of the work in an idle lab.
 */
export class SettingsChangeDetector {
  readonly #socket = new NetlinkSocket();
  readonly #nodes = new Map<WatchedNode, NodeSnapshots>();

  /** The calling thread must be in the link namespace. */
  constructor() {
    setNetlinkOption(this.#socket.fd, NETLINK_OPTION.GET_STRICT_CHK, 1);
  }

  /** If this returns true, the caller must read the node's devices and settings immediately. */
  mayHaveChanged(node: WatchedNode): boolean {
    const known = this.#nodes.get(node);
    if (!node.alive || (known === undefined && this.#nodes.size >= MAX_NODES)) return true;
    const snapshots = known ?? { reader: new SettingsSnapshotReader(node.netnsFd, node.nsid), isStable: false };
    this.#nodes.set(node, snapshots);
    const { latest: previous, isStable: wasStable } = snapshots;
    try {
      snapshots.latest = snapshots.reader.read(this.#socket);
    } catch (error) {
      if (errorCode(error) === undefined) throw error;
      // The node may be stopping. The caller's own read decides whether it is unreadable.
      this.forget(node);
      return true;
    }
    snapshots.isStable = snapshots.latest === previous;
    return !(wasStable && snapshots.isStable);
  }

  /** Discards the node's snapshot, and releases its namespace. */
  forget(node: WatchedNode): void {
    this.#nodes.get(node)?.reader.close();
    this.#nodes.delete(node);
  }

  close(): void {
    for (const node of this.#nodes.keys()) this.forget(node);
    this.#socket.close();
  }
}

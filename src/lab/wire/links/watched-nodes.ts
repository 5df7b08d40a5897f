import { NetlinkError, type NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { assignNsid, lookUpNsid } from '../../../base/linux/rtnetlink/nsid.ts';

export interface WatchedNode {
  readonly name: string;
  nsid: number;
  netnsFd: number;
  alive: boolean;
}

/** The watched nodes, and the IDs that their network namespaces have in the link namespace. */
export class WatchedNodes {
  readonly #socket: NetlinkSocket;
  readonly #byName = new Map<string, WatchedNode>();
  readonly #byNsid = new Map<number, WatchedNode>();
  #lastNsid = 0;

  constructor(socket: NetlinkSocket) {
    this.#socket = socket;
  }

  all(): Iterable<WatchedNode> {
    return this.#byName.values();
  }

  byName(name: string): WatchedNode | undefined {
    return this.#byName.get(name);
  }

  byNsid(nsid: number): WatchedNode | undefined {
    return this.#byNsid.get(nsid);
  }

  setAlive(name: string, alive: boolean): void {
    const node = this.#byName.get(name);
    if (node !== undefined) node.alive = alive;
  }

  /** Registers a node's namespace. Returns its ID if it is new, in which case its links must still be dumped. */
  register(name: string, netnsFd: number): number | undefined {
    const nsid = this.#ensureNsid(netnsFd);
    const previous = this.#byName.get(name);
    if (previous?.nsid === nsid && this.#byNsid.get(nsid) === previous) return undefined;
    // The node restarted in a new namespace. The kernel may have reassigned its old ID to another namespace.
    if (previous !== undefined && this.#byNsid.get(previous.nsid) === previous) {
      this.#byNsid.delete(previous.nsid);
    }
    const node = previous ?? { name, nsid, netnsFd, alive: true };
    node.nsid = nsid;
    node.netnsFd = netnsFd;
    this.#byName.set(name, node);
    this.#byNsid.set(nsid, node);
    return nsid;
  }

  #ensureNsid(netnsFd: number): number {
    for (;;) {
      const nsid = this.#lastNsid + 1;
      try {
        this.#socket.request([assignNsid(netnsFd, nsid)]);
        this.#lastNsid = nsid;
        return nsid;
      } catch (error) {
        if (!(error instanceof NetlinkError)) throw error;
        if (error.code === 'EEXIST') {
          // Either the namespace already has an ID, or this ID is taken.
          const existing = lookUpNsid(this.#socket, netnsFd);
          if (existing >= 0) return existing;
        } else if (error.code !== 'ENOSPC') throw error;
        this.#lastNsid = nsid;
      }
    }
  }
}

import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import { NETLINK_FAMILY, NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { switchChains, type ChainSwitch } from '../../../base/linux/nftables/switch-chains.ts';
import { Nftables } from '../../../base/linux/nftables/nftables.ts';
import { copyCounterCommands, switchChainCommands } from '../rules/node-ruleset.ts';
import { NODE_RULES, LINK_NAMESPACE_RULES, type RuleLocation } from '../rules/rule-location.ts';

/**
 * The sockets for applying link faults in one network namespace. This is normally the link namespace. A direct wire (a
 * link of an existing lab) is impaired in the sending node's namespace instead.
 */
export interface NetnsHandle {
  /** The name of the node that owns the namespace, or null for the link namespace. */
  readonly node: string | null;
  /** The table and hook of the fault rules. */
  readonly ruleLocation: RuleLocation;
  readonly socket: NetlinkSocket;
  /** A socket of the NETFILTER family. */
  readonly netfilter: NetlinkSocket;
  readonly nft: Nftables;
  /** Changes the jump targets of chains in the fault table, in one transaction. */
  switchChains(switches: readonly ChainSwitch[]): void;
}

/** The handles for the link namespace and for each node with a direct wire. */
export class NetnsHandles {
  readonly linkNamespace: NetnsHandle = openNetnsHandle(null, LINK_NAMESPACE_RULES);
  readonly #nodes = new Map<string, NetnsHandle>();

  /** Returns a node's handle, and opens it on first use. */
  forNode(node: string, netnsFd: number): NetnsHandle {
    return this.#nodes.getOrInsertComputed(node, () => inNetns(netnsFd, () => openNetnsHandle(node, NODE_RULES)));
  }

  /** Opens a handle for the new namespace of a node that has booted. Its counters continue from their old values. */
  replaceNode(node: string, netnsFd: number): NetnsHandle {
    const old = this.#nodes.get(node);
    this.#nodes.delete(node);
    const handle = this.forNode(node, netnsFd);
    if (old !== undefined) {
      handle.nft.run(copyCounterCommands(old.nft.run(`list counters table netdev ${NODE_RULES.table}`)));
      closeNetnsHandle(old);
    }
    return handle;
  }

  close(): void {
    for (const handle of [this.linkNamespace, ...this.#nodes.values()]) closeNetnsHandle(handle);
  }
}

function closeNetnsHandle({ socket, netfilter, nft }: NetnsHandle): void {
  for (const resource of [socket, netfilter, nft]) resource.close();
}

/** Opens the sockets in the calling thread's current namespace. */
function openNetnsHandle(node: string | null, rules: RuleLocation): NetnsHandle {
  const socket = new NetlinkSocket();
  const netfilter = new NetlinkSocket(NETLINK_FAMILY.NETFILTER);
  const nft = new Nftables();
  return {
    node,
    ruleLocation: rules,
    socket,
    netfilter,
    nft,
    switchChains: (switches) => {
      // A table with the nftables `owner` flag accepts changes only from the libnftables socket that created it.
      if (rules.isOwned) nft.run(switchChainCommands(rules.table, switches));
      else switchChains(netfilter, rules.table, switches);
    },
  };
}

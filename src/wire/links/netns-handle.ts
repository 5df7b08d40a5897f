import { inNetns } from '../../linux/syscall/namespaces.ts';
import { NETLINK_FAMILY, NetlinkSocket } from '../../linux/netlink/socket.ts';
import { switchChains, type ChainSwitch } from '../../linux/nftables/switch-chains.ts';
import { Nftables } from '../../linux/nftables/nftables.ts';
import { switchChainCommands } from '../rules/node-ruleset.ts';
import { NODE_RULES, LINK_NAMESPACE_RULES, type RuleLocation } from '../rules/rule-location.ts';

/**
 * A network namespace in which faults of wires act, with what it takes to act there: the room's own for wires that pass
 * through it, a node's for a direct one (a link of a lab that runs already), which is impaired where it leaves the node.
 */
export interface NetnsHandle {
  /** null: the room */
  readonly node: string | null;
  /** where rules stand */
  readonly rules: RuleLocation;
  readonly socket: NetlinkSocket;
  /** of family NETFILTER */
  readonly filter: NetlinkSocket;
  readonly nft: Nftables;
  /** As `switchChains` of host/nft-switch.ts, in the table of the place. */
  switchChains(switches: readonly ChainSwitch[]): void;
}

/** The room, and every node in which something was to be done. */
export class NetnsHandles {
  readonly linkNamespace: NetnsHandle = openNetnsHandle(null, LINK_NAMESPACE_RULES);
  readonly #nodes = new Map<string, NetnsHandle>();

  /** The node's, from now on. */
  forNode(node: string, netnsFd: number): NetnsHandle {
    const existing = this.#nodes.get(node);
    if (existing !== undefined) return existing;
    const netns = inNetns(netnsFd, () => openNetnsHandle(node, NODE_RULES));
    this.#nodes.set(node, netns);
    return netns;
  }

  close(): void {
    for (const { socket, filter, nft } of [this.linkNamespace, ...this.#nodes.values()])
      for (const part of [socket, filter, nft]) part.close();
  }
}

/** Sockets belong to the namespace that the thread is in when they are made. */
function openNetnsHandle(node: string | null, rules: RuleLocation): NetnsHandle {
  const socket = new NetlinkSocket();
  const filter = new NetlinkSocket(NETLINK_FAMILY.NETFILTER);
  const nft = new Nftables();
  return {
    ...{ node, rules, socket, filter, nft },
    switchChains: (switches) => {
      // a table that belongs to libnftables' socket takes orders from that alone
      if (rules.isOwned) nft.run(switchChainCommands(rules.table, switches));
      else switchChains(filter, rules.table, switches);
    },
  };
}

/** The members of a list by their station, in the order in which stations turn up. */
export function groupByNetns<T>(
  list: Iterable<T>,
  getNetns: (item: T) => NetnsHandle,
): ReadonlyMap<NetnsHandle, readonly T[]> {
  const groups = new Map<NetnsHandle, T[]>();
  for (const item of list) {
    const netns = getNetns(item);
    const group = groups.get(netns) ?? [];
    group.push(item);
    groups.set(netns, group);
  }
  return groups;
}

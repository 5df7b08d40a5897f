import { readNetlinkEvents, subscribeToNetlinkGroups } from '../../../base/linux/netlink/events.ts';
import { NETLINK_FAMILY } from '../../../base/linux/netlink/socket.ts';
import { SystemCallError } from '../../../base/linux/syscall/libc.ts';

/** The RTNLGRP_* values of linux/rtnetlink.h. */
const ROUTE_GROUPS = {
  LINK: 1,
  TC: 4,
  IPV4_IFADDR: 5,
  IPV4_ROUTE: 7,
  IPV4_RULE: 8,
  IPV6_IFADDR: 9,
  IPV6_ROUTE: 11,
  IPV6_RULE: 19,
  NEXTHOP: 32,
} as const;
const NFNLGRP_NFTABLES = 7;

/**
 * Receives the kernel's notifications about the host's links, addresses, routes, rules, qdiscs, filters and nftables.
 * Its sockets stay open until the process exits.
 */
export class NetworkChangeListener {
  readonly #routeFd = trySubscribe(NETLINK_FAMILY.ROUTE, Object.values(ROUTE_GROUPS));
  readonly #nftablesFd = trySubscribe(NETLINK_FAMILY.NETFILTER, [NFNLGRP_NFTABLES]);

  /** False for a user without CAP_NET_ADMIN, who cannot list the nftables either. */
  get coversNftables(): boolean {
    return this.#nftablesFd !== undefined;
  }

  /** Returns false only if nothing has changed since the previous call. */
  mayHaveChanged(): boolean {
    const events = [this.#routeFd, this.#nftablesFd].filter((fd) => fd !== undefined).map(readNetlinkEvents);
    return this.#routeFd === undefined || events.some(({ bytes, isComplete }) => bytes.length > 0 || !isComplete);
  }
}

function trySubscribe(family: number, groups: readonly number[]): number | undefined {
  try {
    return subscribeToNetlinkGroups(family, groups);
  } catch (error) {
    if (error instanceof SystemCallError) return undefined;
    throw error;
  }
}

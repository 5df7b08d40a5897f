/** The bonding modes, in the order of their numbers in linux/if_bonding.h. */
export const BOND_MODES = [
  'balance-rr',
  'active-backup',
  'balance-xor',
  'broadcast',
  '802.3ad',
  'balance-tlb',
  'balance-alb',
] as const;

/** The results of a bond's link monitoring, in the order of BOND_LINK_UP, _FAIL, _DOWN and _BACK. */
export const BOND_LINK_STATES = ['up', 'going-down', 'down', 'going-up'] as const;

/** Bits of an LACP port state (IEEE 802.1AX). */
export const LACP_STATE = { COLLECTING: 0x10, DISTRIBUTING: 0x20, DEFAULTED: 0x40, EXPIRED: 0x80 } as const;

/** The state of a Linux bond. A value that the kernel does not report, or that chaos does not know, is undefined. */
export interface BondStatus {
  readonly name: string;
  readonly mode: (typeof BOND_MODES)[number] | undefined;
  readonly isAdminUp: boolean;
  readonly hasCarrier: boolean;
  /** Only the modes active-backup, balance-tlb and balance-alb have an active member. */
  readonly activeMember: string | undefined;
  /** The active LACP aggregator. Without a partner, the MAC address is all zeros. */
  readonly aggregator: { readonly id: number; readonly partnerMac: string } | undefined;
  readonly members: readonly BondMemberStatus[];
}

export interface BondMemberStatus {
  readonly name: string;
  readonly hasCarrier: boolean;
  readonly link: (typeof BOND_LINK_STATES)[number] | undefined;
  readonly aggregatorId: number | undefined;
  /** The member's own (actor) LACP port state. */
  readonly lacpState: number | undefined;
}

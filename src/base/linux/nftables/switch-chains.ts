import {
  NLM_F,
  attribute,
  decodeAttributes,
  decodeCString,
  nestedAttribute,
  encodeCString,
  type NetlinkRequest,
} from '../netlink/message.ts';
import type { NetlinkSocket } from '../netlink/socket.ts';
import { NFNL_SUBSYS_NFTABLES, encodeU32BigEndian, nftMessage } from './message.ts';

/**
 * Changes the jump target of chains over raw netlink (linux/netfilter/nf_tables.h). This takes two system calls.
 * libnftables takes 30 to 50, because it rereads the whole ruleset for every transaction.
 */

const NFT_MSG = { NEWRULE: 6, GETRULE: 7, DELRULE: 8 } as const;
const NFTA_RULE = { TABLE: 1, CHAIN: 2, EXPRESSIONS: 4 } as const;
const NFTA_LIST_ELEM = 1;
const NFTA_EXPR = { NAME: 1, DATA: 2 } as const;
const NFTA_IMMEDIATE = { DREG: 1, DATA: 2 } as const;
const NFTA_DATA_VERDICT = 2;
const NFTA_VERDICT = { CODE: 1, CHAIN: 2 } as const;
const NFT_REG_VERDICT = 0;
const NFT_JUMP = -3;

/** Burst loss and flapping repeat the same few switches. */
const requestCache = new Map<string, readonly NetlinkRequest[]>();
const MAX_CACHED_SWITCHES = 4096;

/** Replaces all rules of the chain `from` with a jump to `to`, or empties the chain if `to` is null. */
export interface ChainSwitch {
  readonly from: string;
  readonly to: string | null;
}

/**
 * Applies all switches in one transaction. The chains must exist in one netdev table, and `socket` must have the
 * NETFILTER family.
 * @throws NetlinkError, in which case nothing was changed
 */
export function switchChains(socket: NetlinkSocket, table: string, switches: readonly ChainSwitch[]): void {
  if (requestCache.size > MAX_CACHED_SWITCHES) requestCache.clear();
  const requests = switches.flatMap((each) =>
    requestCache.getOrInsertComputed(`${table} ${each.from} ${each.to ?? ''}`, () => buildRequests(table, each)),
  );
  if (requests.length > 0) socket.transaction(NFNL_SUBSYS_NFTABLES, requests);
}

/** Returns the chain to which `chain` was switched, as the kernel has it. Returns undefined if `chain` is empty. */
export function readJumpTarget(socket: NetlinkSocket, table: string, chain: string): string | undefined {
  const request = nftMessage(NFT_MSG.GETRULE, `list chain ${chain}`, 0, encodeChain(table, chain));
  const path = [NFTA_LIST_ELEM, NFTA_EXPR.DATA, NFTA_IMMEDIATE.DATA, NFTA_DATA_VERDICT, NFTA_VERDICT.CHAIN];
  const [target] = socket.dump(request, ({ body }) => {
    const expressions = decodeAttributes(body, 4).get(NFTA_RULE.EXPRESSIONS);
    return decodeCString(path.reduce((parent, type) => decodeAttributes(parent).get(type), expressions));
  });
  return target;
}

function encodeChain(table: string, chain: string): readonly Buffer[] {
  return [attribute(NFTA_RULE.TABLE, encodeCString(table)), attribute(NFTA_RULE.CHAIN, encodeCString(chain))];
}

function buildRequests(table: string, { from, to }: ChainSwitch): readonly NetlinkRequest[] {
  const chainAttributes = encodeChain(table, from);
  const flush = nftMessage(NFT_MSG.DELRULE, `flush chain ${from}`, 0, chainAttributes);
  if (to === null) return [flush];
  const jump = nestedAttribute(NFTA_RULE.EXPRESSIONS, [nestedAttribute(NFTA_LIST_ELEM, jumpExpression(to))]);
  return [flush, nftMessage(NFT_MSG.NEWRULE, `${from}: jump ${to}`, NLM_F.CREATE, [...chainAttributes, jump])];
}

function jumpExpression(chain: string): Buffer[] {
  const verdict = nestedAttribute(NFTA_DATA_VERDICT, [
    attribute(NFTA_VERDICT.CODE, encodeU32BigEndian(NFT_JUMP)),
    attribute(NFTA_VERDICT.CHAIN, encodeCString(chain)),
  ]);
  return [
    attribute(NFTA_EXPR.NAME, encodeCString('immediate')),
    nestedAttribute(NFTA_EXPR.DATA, [
      attribute(NFTA_IMMEDIATE.DREG, encodeU32BigEndian(NFT_REG_VERDICT)),
      nestedAttribute(NFTA_IMMEDIATE.DATA, [verdict]),
    ]),
  ];
}

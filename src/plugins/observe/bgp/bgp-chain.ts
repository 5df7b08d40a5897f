import type { ChainEvent, ChainLog } from '../chain.ts';
import { neighborChain } from '../neighbor-chain.ts';

/** Lists BGP session changes and best-path changes, for the chain of events in a report. */
export function bgpChain(
  log: ChainLog,
  { prefix = 'the prefix' }: { readonly prefix?: string | undefined },
): readonly ChainEvent[] {
  return [
    ...neighborChain(log, 'bgp', 'reason'),
    // The state stays 'established' if one of several parallel sessions goes down.
    ...log.changes('reason', ({ keys: [node, peer], to, getRelated }) =>
      to === 'none' || getRelated('state') !== 'established'
        ? undefined
        : `${node}'s session with ${peer} went down (reason: ${to})`,
    ),
    ...log.changes('via', ({ keys: [node], to }) =>
      to === 'none' ? `${node} had no path to ${prefix}` : `${node} selected the path from ${to} as best for ${prefix}`,
    ),
  ];
}

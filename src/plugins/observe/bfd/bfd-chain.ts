import type { ChainEvent, ChainLog } from '../chain.ts';
import { neighborChain } from '../neighbor-chain.ts';

/** Lists BFD state changes and diagnostics, for the chain of events in a report. */
export function bfdChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...neighborChain(log, 'bfd', 'diagnostic'),
    // The state stays 'up' if one of several parallel sessions goes down.
    ...log.changes('diagnostic', ({ keys: [node, peer], to, getRelated }) =>
      to === 'none' || getRelated('state') !== 'up' ? undefined : `${node} reported BFD diagnostic ${to} for ${peer}`,
    ),
  ];
}

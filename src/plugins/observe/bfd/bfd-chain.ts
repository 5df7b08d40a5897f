import type { ChainEvent, ChainLog } from '../chain.ts';
import { neighborChain } from '../neighbor-chain.ts';

/** Lists BFD state changes and diagnostics, for the chain of events in a report. */
export function bfdChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...neighborChain(log, 'bfd', 'BFD session', 'up'),
    ...log.changes('diagnostic', ({ keys: [node, peer], to }) =>
      to === 'none' ? undefined : `${node} reported BFD diagnostic ${to} for ${peer}`,
    ),
  ];
}

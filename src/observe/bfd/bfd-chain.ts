import type { ChainEvent, ChainLog } from '../chain.ts';
import { neighborChain } from '../neighbor-chain.ts';

export function bfdChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...neighborChain(log, 'BFD session', 'up'),
    ...log.changes('diagnostic', ({ keys: [node, peer], to }) =>
      to === 'none' ? undefined : `${node} reported BFD diagnostic ${to} for ${peer}`,
    ),
  ];
}

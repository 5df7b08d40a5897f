import type { ChainEvent, ChainLog } from '../chain.ts';
import { neighborChain } from '../neighbor-chain.ts';

export function isisChain(log: ChainLog): readonly ChainEvent[] {
  return neighborChain(log, 'IS-IS adjacency', 'up');
}

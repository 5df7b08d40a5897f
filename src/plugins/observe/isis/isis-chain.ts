import type { ChainEvent, ChainLog } from '../chain.ts';
import { neighborChain } from '../neighbor-chain.ts';

/** Lists IS-IS adjacency changes, for the chain of events in a report. */
export function isisChain(log: ChainLog): readonly ChainEvent[] {
  return neighborChain(log, 'isis', 'IS-IS adjacency', 'up');
}

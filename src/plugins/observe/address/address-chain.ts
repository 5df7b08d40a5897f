import type { ChainEvent, ChainLog } from '../chain.ts';

/** Lists the times at which nodes acquired or released the address, for the chain of events in a report. */
export function addressChain(log: ChainLog, { address }: { readonly address: string }): readonly ChainEvent[] {
  return log.changes('holds', ({ keys: [node], to }) => `${node} ${to === true ? 'acquired' : 'released'} ${address}`);
}

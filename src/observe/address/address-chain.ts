import type { ChainEvent, ChainLog } from '../chain.ts';

export function addressChain(
  log: ChainLog,
  { address }: { readonly address: string },
): readonly ChainEvent[] {
  return log.changes(
    'holds',
    ({ keys: [node], to }) => `${node} ${to === true ? 'acquired' : 'released'} ${address}`,
  );
}

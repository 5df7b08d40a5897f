import type { ChainEvent, ChainLog } from '../../observe/chain.ts';
import { requestsChain } from '../requests/requests-chain.ts';

export function dnsChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...requestsChain(log),
    ...log.changes('answer', ({ to }) => (to === 'none' ? undefined : `a lookup gave ${to}`)),
    ...log.changes('moved', ({ from, to }) => {
      if (to === 1) return 'every client had left its first address';
      return from === 0 ? 'clients began to leave their first address' : undefined;
    }),
  ];
}

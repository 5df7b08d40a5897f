import type { ChainEvent, ChainLog } from '../../observe/chain.ts';
import { requestsChain } from '../requests/requests-chain.ts';

/** Describes the signal changes of a `dns` probe, for the chain of events that a report shows for a failed check. */
export function dnsChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...requestsChain(log),
    ...log.changes('answer', ({ to }) => (to === 'none' ? undefined : `a DNS lookup returned ${to}`)),
    ...log.changes('moved', ({ from, to }) => {
      if (to === 1) return 'all clients had switched to a new address';
      return from === 0 ? 'clients started to switch to a new address' : undefined;
    }),
  ];
}

import type { ChainEvent, ChainLog } from '../chain.ts';

/** Lists role changes and diverged servers, for the chain of events in a report. */
export function replicationChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.changes('role', ({ keys: [node], from, to }) => `${node} changed from ${from} to ${to}`),
    ...log.changes('parted', ({ keys: [node], from }) =>
      from === 0 ? `${node} had writes that are not in the primary's history` : undefined,
    ),
  ];
}

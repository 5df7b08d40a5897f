import type { ChainEvent, ChainLog } from '../chain.ts';

/**
 * Lists conntrack events for the chain of events in a report. Entries change with every connection, so it lists only
 * the first invalid packets and the first session that survived a failover.
 */
export function conntrackChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.changes('invalid', ({ keys: [node], from }) =>
      from === 0 ? `${node} counted its first invalid packets` : undefined,
    ),
    ...log.changes('survived', ({ from }) =>
      from === 0 ? 'a session continued through the other firewall' : undefined,
    ),
  ];
}

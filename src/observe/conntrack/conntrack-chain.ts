import type { ChainEvent, ChainLog } from '../chain.ts';

/**
 * Entries change with every connection, so the chain shows only the first invalid packets and the first surviving
 * session.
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

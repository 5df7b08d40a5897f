import type { ChainEvent, ChainLog } from '../chain.ts';

/** Entries come and go with every connection: only the first invalid packets and the survivors are worth a line. */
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

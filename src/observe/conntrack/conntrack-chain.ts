import type { ChainEvent, ChainLog } from '../chain.ts';

/** Entries come and go with every connection: only the first invalid packets and the survivors are worth a line. */
export function conntrackChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.changes('invalid', ({ keys: [node], from }) =>
      from === 0 ? `${node} had counted its first packets that fitted no connection` : undefined,
    ),
    ...log.changes('survived', ({ from }) =>
      from === 0 ? 'a session had gone on through the other firewall' : undefined,
    ),
  ];
}

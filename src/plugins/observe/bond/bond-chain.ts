import type { ChainEvent, ChainLog } from '../chain.ts';

export function bondChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.changes('up', ({ keys: [node], to }) => `${node}: the bond ${to === true ? 'came up' : 'went down'}`),
    ...log.changes('state', ({ keys: [node, port], from, to }) =>
      to === 'absent' ? `${node}: ${port} left the bond` : `${node}: bond member ${port} changed from ${from} to ${to}`,
    ),
    ...log.changes('lacp', ({ keys: [node, port], from, to }) =>
      from === 'current' && to !== 'absent' ? `${node}: the LACP partner on ${port} timed out` : undefined,
    ),
    ...log.changes(
      'partner',
      ({ keys: [node], from, to }) => `${node}: the LACP partner changed from ${from} to ${to}`,
    ),
  ];
}

import type { ChainEvent, ChainLog } from '../../observe/chain.ts';

export function pathChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.changes('way', ({ to }) => `packets went by ${to}`),
    ...log.changes('receiver', ({ to }) => `packets reached ${to}`),
    ...log.changes(
      'looping',
      ({ to }) => `packets ${to === true ? 'began' : 'ceased'} to go in a circle`,
    ),
  ];
}

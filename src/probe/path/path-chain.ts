import type { ChainEvent, ChainLog } from '../../observe/chain.ts';

export function pathChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.changes('way', ({ to }) => `packets took the path ${to}`),
    ...log.changes('receiver', ({ to }) => `packets reached ${to}`),
    ...log.changes('looping', ({ to }) => `packets ${to === true ? 'started' : 'stopped'} looping`),
  ];
}

import type { ChainEvent, ChainLog } from '../../observe/chain.ts';

/**
 * Describes changes of the path (the `way` signal), the receiver and the loop state, for the chain of events in a
 * report.
 */
export function pathChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.changes('way', ({ to }) => `packets took the path ${to}`),
    ...log.changes('receiver', ({ to }) => `packets reached ${to}`),
    ...log.changes('looping', ({ to }) => `packets ${to === true ? 'started' : 'stopped'} looping`),
  ];
}

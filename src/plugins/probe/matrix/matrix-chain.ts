import type { ChainEvent, ChainLog } from '../../observe/chain.ts';

/** Describes changes in the set of unreachable pairs (the `cut` signal), for the chain of events in a report. */
export function matrixChain(log: ChainLog): readonly ChainEvent[] {
  return log.changes('cut', ({ to }) =>
    to === 'none' ? 'every sender reached every receiver again' : `unreachable (sender > receiver): ${to}`,
  );
}

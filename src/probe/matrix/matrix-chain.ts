import type { ChainEvent, ChainLog } from '../../observe/chain.ts';

export function matrixChain(log: ChainLog): readonly ChainEvent[] {
  return log.changes('cut', ({ to }) =>
    to === 'none'
      ? 'every sender reached every receiver again'
      : `unreachable (sender > receiver): ${to}`,
  );
}

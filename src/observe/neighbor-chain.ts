import type { ChainEvent, ChainLog } from './chain.ts';

/**
 * Returns an event each time `state["a","b"]` enters or leaves the state `up`. Intermediate states are skipped.
 * @param relation for example 'BGP session'
 */
export function neighborChain(
  log: ChainLog,
  relation: string,
  upState: string,
): readonly ChainEvent[] {
  return log.changes('state', ({ keys: [node, neighbor], from, to }) => {
    if (from === upState) return `${node} lost its ${relation} with ${neighbor}`;
    return to === upState ? `${node} established its ${relation} with ${neighbor}` : undefined;
  });
}

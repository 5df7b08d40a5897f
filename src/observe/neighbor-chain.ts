import type { ChainEvent, ChainLog } from './chain.ts';

/**
 * Returns an event each time `state["a","b"]` enters or leaves the state `up`. Intermediate states are skipped.
 * @param relation for example 'BGP session'
 */
export function neighborChain(log: ChainLog, relation: string, up: string): readonly ChainEvent[] {
  return log.changes('state', ({ keys: [node, neighbor], from, to }) => {
    if (from === up) return `${node} lost its ${relation} with ${neighbor}`;
    return to === up ? `${node} established its ${relation} with ${neighbor}` : undefined;
  });
}

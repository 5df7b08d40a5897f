import type { ChainEvent, ChainLog } from './chain.ts';

/**
 * When `state["a","b"]` left or reached the state `up`; those on the way there are no news.
 * @param relation 'BGP session'
 */
export function neighborChain(log: ChainLog, relation: string, up: string): readonly ChainEvent[] {
  return log.changes('state', ({ keys: [node, neighbor], from, to }) => {
    if (from === up) return `${node} lost its ${relation} with ${neighbor}`;
    return to === up ? `${node} established its ${relation} with ${neighbor}` : undefined;
  });
}

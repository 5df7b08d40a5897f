import type { RoutingProtocol } from '../../model/events/routing-events.ts';
import type { ChainEvent, ChainLog } from './chain.ts';

/**
 * Lists the times at which a router lost or established a session, for the chain of events in a report. It reads the
 * signals `state["a","b"]` and skips changes between intermediate states.
 * @param relation for example 'BGP session'
 */
export function neighborChain(
  log: ChainLog,
  protocol: RoutingProtocol,
  relation: string,
  upState: string,
): readonly ChainEvent[] {
  const changes = log.changes('state', ({ keys: [node, neighbor], from, to }) => {
    if (from === upState) return `${node} lost its ${relation} with ${neighbor}`;
    return to === upState ? `${node} established its ${relation} with ${neighbor}` : undefined;
  });
  return [...changes, ...log.hiddenNeighborChanges(protocol, upState)];
}

import type { ChainEvent, ChainLog } from './chain.ts';
import { ROUTING_PROTOCOLS, type ObservedProtocol } from '../../model/events/routing-protocols.ts';

/**
 * Lists the times at which a router lost or established a session, for the chain of events in a report. It reads the
 * signals `state["a","b"]` and skips changes between intermediate states.
 * @param reasonSignal the signal that tells why a session went down, or else has the value 'none'
 */
export function neighborChain(log: ChainLog, protocol: ObservedProtocol, reasonSignal?: string): readonly ChainEvent[] {
  const { title, relation: noun, upStates } = ROUTING_PROTOCOLS[protocol];
  const relation = `${title} ${noun}`;
  const upState = upStates[0];
  const changes = log.changes('state', ({ keys: [node, neighbor], from, to, getRelated }) => {
    if (to === upState) return `${node} established its ${relation} with ${neighbor}`;
    if (from !== upState) return undefined;
    const reason = (reasonSignal && getRelated(reasonSignal)) ?? 'none';
    return `${node} lost its ${relation} with ${neighbor}${reason === 'none' ? '' : ` (${reasonSignal}: ${reason})`}`;
  });
  return [...changes, ...log.hiddenNeighborChanges(protocol, upState)];
}

import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { WatchContext } from '../../observe/watch.ts';

export const RETRY_INTERVAL_NS = 50_000_000;

/**
 * Calls `attempt` until it succeeds, each time the node restarts in a new network namespace. Interfaces and routes take
 * time to appear there. Returns a function that stops the calls.
 */
export function retryAfterRestart(node: StartedNode, attempt: () => boolean, context: WatchContext): () => void {
  let stopPolling: (() => void) | undefined;
  const stopListening = node.onNetnsReplaced?.(() => {
    stopPolling?.();
    stopPolling = context.every(RETRY_INTERVAL_NS, () => {
      if (attempt()) stopPolling?.();
    });
  });
  return () => {
    stopPolling?.();
    stopListening?.();
  };
}

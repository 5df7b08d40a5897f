import type { RunEvent } from '../events/events.ts';
import type { RunFile } from '../events/run-file.ts';
import { isMap } from '../scenario/is-map.ts';
import { collectRunSecrets, createSecretMasker } from './mask-secrets.ts';

/**
 * Returns a function that masks secrets in the events that quote a user's own ledger client, such as a connection URL
 * in a stack trace. Returns undefined if the run has no such client.
 */
export function createClientOutputMasker(run: RunFile): ((event: RunEvent) => RunEvent) | undefined {
  const hasCustomClient = run.plan.probes.some(
    ({ kind, params }) => kind === 'ledger' && isMap(params) && isMap(params['store']),
  );
  if (!hasCustomClient) return undefined;
  const mask = createSecretMasker(collectRunSecrets(run));
  return (event) => {
    if (event.type === 'store-problem') return { ...event, message: mask(event.message) };
    if (event.type === 'store-content' && event.problem !== undefined) {
      return { ...event, problem: mask(event.problem) };
    }
    if (!('conditions' in event) || event.conditions === undefined) return event;
    const conditions = event.conditions.map((each) =>
      each.because ? { ...each, because: each.because.map(mask) } : each,
    );
    return { ...event, conditions };
  };
}

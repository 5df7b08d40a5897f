import type { RunEvent } from '../../events/events.ts';
import type { RunFile } from '../../events/run-file.ts';
import { isMap } from '../../scenario/is-map.ts';
import { collectRunSecrets, createSecretMasker } from './mask-secrets.ts';

/**
 * Returns a function that masks secrets in the events that quote a user's own ledger client, a health check or a
 * response to a `values` observer, such as a connection URL in a stack trace. Returns undefined if the run has none.
 */
export function createClientOutputMasker(run: RunFile): ((event: RunEvent) => RunEvent) | undefined {
  const hasCustomClient = run.plan.probes.some(
    ({ kind, params }) => kind === 'ledger' && isMap(params) && isMap(params['store']),
  );
  const valuesIds = new Set(run.plan.observers.filter(({ kind }) => kind === 'values').map(({ id }) => id));
  const hasHealthChecks = run.plan.observers.some(({ kind }) => kind === 'health');
  if (!hasCustomClient && !hasHealthChecks && valuesIds.size === 0) return undefined;
  const mask = createSecretMasker(collectRunSecrets(run));
  return (event) => {
    // Such a notice has the form '<observer>.<node>.<signal> is unknown: <reason>' or '<observer>: <reason>'.
    if (event.type === 'notice' && valuesIds.has(event.message.split(/[.:]/u, 1)[0] ?? '')) {
      return { ...event, message: event.message.replace(/: .*/su, (reason) => mask(reason)) };
    }
    if (event.type === 'store-problem') return { ...event, message: mask(event.message) };
    if (event.type === 'store-content' && event.problem !== undefined) {
      return { ...event, problem: mask(event.problem) };
    }
    if (!('conditions' in event)) return event;
    const conditions = event.conditions.map((each) =>
      each.because ? { ...each, because: each.because.map(mask) } : each,
    );
    return { ...event, conditions };
  };
}

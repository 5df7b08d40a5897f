import type { RunEvent } from '../events/events.ts';
import type { RunFile } from '../events/run-file.ts';
import { isMap } from '../scenario/is-map.ts';
import { collectRunSecrets, createSecretMasker } from './mask-secrets.ts';

/** Masks secrets in the events that quote a user's own ledger client, such as a connection URL in a stack trace. */
export function maskClientOutput(events: readonly RunEvent[], run: RunFile): readonly RunEvent[] {
  const hasCustomClient = run.plan.probes.some(
    ({ kind, params }) => kind === 'ledger' && isMap(params) && isMap(params['store']),
  );
  if (!hasCustomClient) return events;
  const mask = createSecretMasker(collectRunSecrets(run));
  return events.map((event) => {
    if (event.type === 'store-problem') return { ...event, message: mask(event.message) };
    if (event.type === 'store-content' && event.problem !== undefined)
      return { ...event, problem: mask(event.problem) };
    if (event.type !== 'never-ready' && event.type !== 'not-recovered' && event.type !== 'settled') return event;
    const conditions = event.conditions.map((each) =>
      each.because ? { ...each, because: each.because.map(mask) } : each,
    );
    return { ...event, conditions };
  });
}

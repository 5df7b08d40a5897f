import { isMap } from '../../../base/collections/is-map.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { toYesNoLabel } from '../../../plugins/observe/signal-label.ts';
import { getSignalName } from '../../../plugins/observe/signal-preference.ts';
import { listWatches } from '../../../plugins/observe/signals.ts';
import { getSignalOwner } from '../../check/log/signal-history.ts';
import type { BooleanWords } from './page-data.ts';

export interface RowLabel {
  /** For example 'OSPF: full adjacencies'. */
  readonly label: string;
  readonly words: BooleanWords;
}

/**
 * Returns a function that labels a signal's row in the timeline. The words come from the current plug-ins, so stored runs
 * get them too. A signal that the scenario derives is labeled with its own name.
 */
export function createRowLabeler(plan: Pick<Plan, 'observers' | 'probes'>): (path: string) => RowLabel {
  const probes = new Set(plan.probes.map(({ id }) => id));
  const watches = new Map(
    listWatches(plan).map(({ id, params, watchKind }) => {
      const sender = probes.has(id) && isMap(params) ? params['from'] : undefined;
      const title = `${watchKind?.title ?? id}${typeof sender === 'string' ? ` from ${sender}` : ''}`;
      const labels = { ...watchKind?.labels, ...watchKind?.getLabels?.(params) };
      return [id, { title, labels }];
    }),
  );
  return (path) => {
    const [owner, name] = [getSignalOwner(path), getSignalName(path)];
    const watch = watches.get(owner);
    if (watch === undefined && owner === 'guard') {
      return { label: `Guard: ${name}`, words: { true: 'tripped', false: 'not tripped' } };
    }
    const declared = getOwn(watch?.labels ?? {}, name) ?? name;
    const { text, ...words } = typeof declared === 'string' ? toYesNoLabel(declared) : declared;
    return { label: `${watch?.title ?? owner}: ${text}`, words };
  };
}

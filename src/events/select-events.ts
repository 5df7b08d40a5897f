import { concat } from '../collections/lists.ts';
import { memoizeByIdentity } from '../collections/maps.ts';
import type { RunEvent } from './events.ts';

const getIndexesByType = memoizeByIdentity((events: readonly RunEvent[]): ReadonlyMap<string, readonly number[]> => {
  const indexesByType = new Map<string, number[]>();
  events.forEach(({ type }, index) => {
    const indexes = indexesByType.get(type);
    if (indexes === undefined) indexesByType.set(type, [index]);
    else indexes.push(index);
  });
  return indexesByType;
});

/**
 * Returns the events of some types, in the order of the log. Only the first call for a log reads all of its events.
 * @param events Must not change after that call.
 */
export function selectEvents<Type extends RunEvent['type']>(
  events: readonly RunEvent[],
  ...types: readonly Type[]
): readonly Extract<RunEvent, { readonly type: Type }>[] {
  const indexesByType = getIndexesByType(events);
  const indexes = concat(types.map((type) => indexesByType.get(type) ?? []));
  if (types.length > 1) indexes.sort((a, b) => a - b);
  const selected: RunEvent[] = indexes.map((index) => events[index]!);
  return selected as Extract<RunEvent, { readonly type: Type }>[];
}

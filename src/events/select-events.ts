import type { RunEvent } from './events.ts';

/** Returns the events of some types. In a long log, this is many times faster than `flatMap` with a test of the type. */
export function selectEvents<Type extends RunEvent['type']>(
  events: readonly RunEvent[],
  ...types: readonly Type[]
): readonly Extract<RunEvent, { readonly type: Type }>[] {
  const selected: RunEvent[] = [];
  for (const event of events) for (const type of types) if (event.type === type) selected.push(event);
  return selected as Extract<RunEvent, { readonly type: Type }>[];
}

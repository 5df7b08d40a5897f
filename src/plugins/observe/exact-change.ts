import type { WatchContext } from './watch.ts';

/**
 * Records that these signals kept their values until just before `atNs`. A change at that time is then exact, however
 * coarse the resolution of their other changes is.
 */
export function markExactChange(
  paths: readonly string[],
  atNs: number,
  context: Pick<WatchContext, 'id' | 'emit'>,
): void {
  const since = atNs - 1;
  for (const signal of paths) context.emit(since, { type: 'polled', source: context.id, since, signal });
}

import type { LiveHistory } from '../history/latest-results.ts';
import type { FoundHistory } from './read-history.ts';

/** Adds the runs in progress to a history. Their lines have no stamp. */
export function toLiveHistory({ data, lines }: FoundHistory): LiveHistory {
  const running = lines.filter(({ run, stamp }) => stamp === '' && run.isGone !== true);
  return { ...data, running: running.map(({ run }) => run.directory) };
}

import { join } from 'node:path';
import { countText } from '../../check/words.ts';
import { messageOf } from '../../errors.ts';
import { exists } from '../../host/absent.ts';
import { keepNights } from '../../runner/keep-nights.ts';
import { shortPath } from '../../runner/run-directory.ts';
import { EXIT } from '../exit-code.ts';
import type { Io } from '../io.ts';
import { topOf } from './index-of-all.ts';
import type { CellOutcome } from './run-cells.ts';
import type { RunSettings } from './run-settings.ts';
import { tableFiles } from './table-files.ts';

/**
 * `--keep`: old nights make room for the one that has just been. One that somebody has interrupted is none yet, and whole ones are
 * not removed for it.
 */
export function removeNights(
  outcomes: readonly CellOutcome[],
  { keep, out }: RunSettings,
  io: Io,
): void {
  if (keep === undefined) return;
  const wasInterrupted = outcomes.some(({ code }) => [EXIT.interrupted, EXIT.terminated].some((one) => one === code)); // prettier-ignore
  const top = topOf(out, outcomes.length > 1, io.cwd);
  if (top === undefined) {
    io.err(`--keep: nothing was removed, because ${out ?? ''} contains only this run\n`);
    return;
  }
  if (wasInterrupted || !exists(top)) return;
  try {
    const { removed, left } = keepNights(top, keep, io.env, tableFiles);
    const place = shortPath(top, io.cwd);
    if (removed.length > 0) {
      io.err(`--keep ${String(keep)}: removed ${countText(removed.length, 'run')} of older batches from ${place}\n`); // prettier-ignore
      for (const directory of removed) io.err(`  ${join(place, directory)}\n`);
    }
    for (const { directory, why } of left) {
      io.err(`  ${join(place, directory)} was kept: ${why}\n`);
    }
  } catch (error) {
    // the runs are done, and what came of them is to be told
    io.err(`--keep: ${messageOf(error)}\n`);
  }
}

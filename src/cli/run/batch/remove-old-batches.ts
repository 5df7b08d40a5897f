import { join } from 'node:path';
import { formatCount } from '../../../check/format.ts';
import { errorMessage } from '../../../errors/chaos-error.ts';
import { exists } from '../../../linux/fs/read-or-default.ts';
import { pruneBatches } from '../../../runner/prune-batches.ts';
import { shortenPath } from '../../../runner/run-directory.ts';
import { EXIT } from '../../exit-code.ts';
import type { Io } from '../../io.ts';
import { findReportsRoot } from '../output/update-dashboard.ts';
import type { PlannedRunOutcome } from './run-queue.ts';
import type { RunSettings } from '../run-settings.ts';
import { tableFileNames } from '../output/table-files.ts';

/** Applies `--keep` after a batch. An interrupted batch removes nothing, so it cannot displace complete batches. */
export function removeOldBatches(
  outcomes: readonly PlannedRunOutcome[],
  { keep, out }: RunSettings,
  io: Io,
): void {
  if (keep === undefined) return;
  const wasInterrupted = outcomes.some(
    ({ code }) => code === EXIT.interrupted || code === EXIT.terminated,
  );
  const root = findReportsRoot(out, outcomes.length > 1, io.cwd);
  if (root === undefined) {
    io.err(`--keep: nothing was removed, because ${out ?? ''} contains only this run\n`);
    return;
  }
  if (wasInterrupted || !exists(root)) return;
  try {
    const { removed, retained } = pruneBatches(root, keep, io.env, tableFileNames);
    const shortRoot = shortenPath(root, io.cwd);
    if (removed.length > 0) {
      io.err(`--keep ${String(keep)}: removed ${formatCount(removed.length, 'run')} of older batches from ${shortRoot}\n`); // prettier-ignore
      for (const directory of removed) io.err(`  ${join(shortRoot, directory)}\n`);
    }
    for (const { directory, reason } of retained) {
      io.err(`  ${join(shortRoot, directory)} was kept: ${reason}\n`);
    }
  } catch (error) {
    // The runs have finished, so their results must still be reported.
    io.err(`--keep: ${errorMessage(error)}\n`);
  }
}

/** The line `accept: TIME-CHECKSUM` in a scenario file names the batch from which its baseline starts again. */
import { toChecksum } from '../../../base/collections/checksum.ts';
import { unique } from '../../../base/collections/lists.ts';
import { groupRunsByBatch } from '../batches.ts';
import { listRemovedScenarios } from '../removals.ts';
import { listUsableRuns, listLabChecksums, type RunEntries, type RunEntry } from '../run-entry.ts';

/** @param batch the runs of all variants of one scenario */
export function formatAcceptLine(batch: RunEntries): string {
  return `accept: ${formatStart(batch.at(-1)!)}-${hashInputs(batch)}`;
}

/**
 * Lists the batches that a line accepts, newest first: the batch that it names, then the one that the line of that batch
 * names, and so on. A line from another history, such as that of a merge request, names the first batch that has the
 * line, if that batch has the same inputs. A `without` line leaves the line before it in effect.
 *
 * For example, batch 3 and batch 4 ran with a line that names batch 2. A new line that names batch 4 gives [4, 2].
 * @param runs the runs of one scenario, oldest first
 */
export function listAcceptedBatches(text: string | undefined, runs: RunEntries): readonly RunEntries[] {
  const lines = [...runs.map(({ accept }) => accept), text];
  const line = lines.findLast((each) => listRemovedScenarios(each).length === 0);
  if (line === undefined) return [];
  const [start, checksum] = line.split('-');
  const batches = groupRunsByBatch(listUsableRuns(runs));
  const listRunsBefore = (index: number): RunEntries => batches.slice(0, index).flat();

  const namedIndex = batches.findIndex((batch) => batch.some((run) => formatStart(run) === start));
  const named = batches[namedIndex];
  if (named !== undefined) return [named, ...listAcceptedBatches(named.at(-1)?.accept, listRunsBefore(namedIndex))];

  // The line comes from another history.
  const firstIndex = batches.findIndex((batch) => batch.some(({ accept }) => accept === line));
  const first = batches[firstIndex];
  const startsHistory = firstIndex === 0;
  if (first === undefined || startsHistory || hashInputs(first) !== checksum) return [];
  const earlier = listRunsBefore(firstIndex);
  return [first, ...listAcceptedBatches(earlier.at(-1)?.accept, earlier)];
}

function formatStart({ startedAt }: RunEntry): string {
  return startedAt.replaceAll(/[-:Z]/gu, '');
}

/** Covers the inputs that are the same on every machine and version, and do not change when the line is added. */
function hashInputs(batch: RunEntries): string {
  const checksums = batch.map((run) =>
    toChecksum([run.scenario, ...listLabChecksums(run), run.definitions?.map(({ coverage: _, ...rest }) => rest)]),
  );
  return toChecksum(unique(checksums).sort()).padStart(8, '0');
}

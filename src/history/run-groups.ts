import { groupBy } from '../group-by.ts';
import { stateOf } from './board.ts';
import type { PageRun } from './packed.ts';

export type RunGroup = readonly [PageRun, ...PageRun[]];

/**
 * Groups the seeds of one scenario and batch that have the same result, in the order of `runs`. Runs that fail for
 * different reasons stay apart, so that the summary of one does not hide the other.
 */
export function groupRuns(runs: readonly PageRun[]): readonly RunGroup[] {
  const groups = groupBy(runs, (run) =>
    JSON.stringify([run.night, run.row, stateOf(run), causeOf(run), run.differsFrom]),
  );
  return [...groups.values()].flatMap(([first, ...rest]): RunGroup[] =>
    first === undefined ? [] : [[first, ...rest]],
  );
}

function causeOf({ outcome, failedChecks, judgement }: PageRun): string {
  if (outcome === 'pass') return '';
  return outcome === 'fail' && failedChecks !== '' ? failedChecks : judgement;
}

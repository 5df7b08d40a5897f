import { groupBy } from '../../../collections/group-by.ts';
import { describeBatchReached, type BatchReached } from '../../../report/format-reached.ts';
import { OUTCOME_LABELS } from '../../../report/format-values.ts';
import { toPrintableLine } from '../../../report/paint.ts';
import { foldReached } from '../../../report/reached.ts';
import type { OutputSettings } from '../run-settings.ts';
import type { RunOutcome } from './outcomes.ts';

/** Evaluates the `reached` entries of each scenario over all its runs in the batch. */
export function evaluateBatchReached(
  outcomes: readonly RunOutcome[],
  settings: Pick<OutputSettings, 'shard' | 'last-failed'>,
): readonly BatchReached[] {
  // Two files may use the same scenario name.
  const scenarios = groupBy(outcomes, ({ run }) => JSON.stringify([run.scenario, run.file]));
  return [...scenarios.values()].flatMap((group) => {
    const { scenario, file } = group[0]!.run;
    const runs = group.map((outcome) => {
      if (outcome.type !== 'finished') return null;
      const { reached = [], run } = outcome.readReport();
      return { reached, noFaults: run.noFaults };
    });
    const isControl = runs.some((run) => run?.noFaults === true);
    const skipReason = findSkipReason(settings, isControl);
    return foldReached(runs.map((run) => run?.reached ?? null)).map((total) => ({
      ...total,
      scenario,
      file,
      skipReason,
    }));
  });
}

/** Explains why the runs of a command cannot decide a check that needs all runs of a scenario. */
export function findSkipReason(
  settings: Pick<OutputSettings, 'shard' | 'last-failed'>,
  isControl: boolean,
): string | undefined {
  if (isControl) return '--no-faults injects no faults';
  if (settings.shard !== undefined) return 'a shard has only some of the runs (chaos merge evaluates it)';
  return settings['last-failed'] === true ? '--last-failed repeats only some of the runs' : undefined;
}

/** Formats one terminal line for each entry. */
export function formatBatchReached(entries: readonly BatchReached[]): string {
  return entries
    .map((entry) => {
      const label = entry.skipReason === undefined ? OUTCOME_LABELS[entry.outcome].toUpperCase() : 'SKIPPED';
      return toPrintableLine(`${label}  ${entry.scenario}  "${entry.name}": ${describeBatchReached(entry)}`);
    })
    .join('\n');
}

import { groupBy } from '../../../base/collections/group-by.ts';
import { groupRunsByBatch } from '../batches.ts';
import { groupRunsByScenario } from '../compare/compare.ts';
import { getVariantKey } from '../variant-key.ts';
import { listRemovedScenarios } from '../removals.ts';
import type { RunEntries, RunEntry } from '../run-entry.ts';
import { createMembershipTest, type RunSet } from '../run-set.ts';
import { listAcceptedBatches } from './acceptance.ts';
import { buildBaseline, type Baseline } from './baseline.ts';

/** The tested runs of one scenario variant, and their baseline. */
export interface GateSubject {
  readonly tested: RunEntries;
  /** Undefined if the tested runs start it. */
  readonly baseline: Baseline | undefined;
  /** Whether the scenario's `accept` line has accepted a batch or a removal. */
  readonly isLineValid: boolean;
  /** The start of the newest accepted batch that has this variant. */
  readonly acceptedAt: string | undefined;
}

export function isNewSubject({ baseline, acceptedAt }: GateSubject): boolean {
  return baseline === undefined && acceptedAt === undefined;
}

/**
 * @param selected the runs that the user has chosen as the baseline, or else `history`
 * @param history the earlier runs of the job. They are used if `selected` lacks a scenario, or predates its acceptance.
 */
export function listSubjects(
  tested: RunEntries,
  selected: RunSet,
  history: RunSet,
  tolerance: number,
): readonly GateSubject[] {
  const selectedByVariant = groupRunsByScenario(selected.runs);
  const historyByVariant = groupRunsByScenario(history.runs);
  const isInHistory = createMembershipTest(history);
  const earlierRuns = [...selected.runs.filter((run) => !isInHistory(run)), ...history.runs];
  const earlier = groupBy(earlierRuns, ({ scenario }) => scenario);
  // A job that requires a baseline cannot start its own.
  const refused = new Set(history.records?.flatMap(({ gate, invokedAt }) => (gate?.requiresBaseline ? invokedAt : [])));
  return [...groupBy(tested, ({ scenario }) => scenario)].flatMap(([scenario, all]) => {
    const line = all.at(-1)?.accept;
    const accepted = listAcceptedBatches(line, [...(earlier.get(scenario) ?? []), ...all]);
    const isLineValid = accepted.length + listRemovedScenarios(line).length > 0;
    return [...groupRunsByScenario(all)].map(([key, runs]): GateSubject => {
      const acceptedAt = accepted.flat().find((run) => getVariantKey(run) === key)?.invokedAt;
      const isCurrent = ({ invokedAt }: RunEntry): boolean => invokedAt >= (acceptedAt ?? '');
      const knowsLine = (run: RunEntry): boolean =>
        acceptedAt === undefined || run.invokedAt === acceptedAt || run.accept === line;
      const selectedRuns = selectedByVariant.get(key)?.filter(isCurrent) ?? [];
      const historyRuns = historyByVariant.get(key)?.filter(isCurrent) ?? [];
      const usesSelected = selected !== history && selectedRuns.some(knowsLine);
      const batches = groupRunsByBatch(usesSelected ? selectedRuns : historyRuns);

      const isChosenByUser = usesSelected || acceptedAt !== undefined;
      const start = batches.findIndex(([run]) => isChosenByUser || !refused.has(run!.invokedAt));
      const baseline = start < 0 ? undefined : buildBaseline(batches.slice(start), tolerance);
      return { tested: runs, baseline, acceptedAt, isLineValid };
    });
  });
}

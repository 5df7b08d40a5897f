/** Finds the scenarios and variants that a gated command must run, because earlier ones did. */
import { existsSync } from 'node:fs';
import { groupBy } from '../../../collections/group-by.ts';
import type { BatchRecord } from '../../../history/batch-records.ts';
import { findEdits, recordsFaults } from '../../../history/compare/changed-definitions.ts';
import { listAcceptedBatches } from '../../../history/gate/acceptance.ts';
import { getVariantKey, isSameScenario } from '../../../history/latest-results.ts';
import type { RunEntries, RunEntry } from '../../../history/run-entry.ts';
import type { RunSet } from '../../../history/run-set.ts';
import { TIMELINE } from '../../../report/sections/definitions.ts';

/** The groups and their runs are sorted with the oldest first. */
function groupRuns(runs: RunEntries, key: 'invokedAt' | 'scenario'): readonly RunEntries[] {
  const sorted = runs.toSorted((a, b) => Date.parse(a.invokedAt) - Date.parse(b.invokedAt));
  return [...groupBy(sorted, (run) => run[key]).values()];
}

/**
 * Returns a run for each variant that a tested file is known to have, and the other runs of the previous command that
 * had one of these files. Gated commands are preferred. The runs of a deleted file are expected once.
 */
export function listExpectedRuns({ runs, records = [] }: RunSet, candidate: RunSet): RunEntries {
  const tested = new Set(
    [...candidate.runs, ...candidate.notRun].flatMap(({ scenario, file = scenario }) => [scenario, file]),
  );
  const isTested = ({ scenario, file = scenario }: RunEntry): boolean => tested.has(scenario) || tested.has(file);
  const gatedTimes = new Set(records.map(({ gate }) => gate?.since));
  const commands = groupRuns(runs, 'invokedAt').filter((group) => group.some(isTested));
  const gated = commands.filter(([run]) => gatedTimes.has(run?.invokedAt));
  const earlier = gated.length > 0 ? gated : commands.slice(-1);
  const scenarios = groupRuns(candidate.runs, 'scenario');
  const variants = scenarios.flatMap((own) => {
    const last = own.at(-1)!;
    const ofFile = runs.filter((run) => isSameScenario(run, last));
    const acceptedAt = listAcceptedBatches(last.accept, [...ofFile, ...own])[0]?.[0]?.invokedAt ?? '';
    const isRelevant = (run: RunEntry): boolean => run.invokedAt >= acceptedAt && isSameScenario(run, last);
    return listKnownVariants(earlier.map((command) => command.filter(isRelevant)));
  });
  const others = earlier.at(-1)?.filter((run) => !scenarios.some(([own]) => isSameScenario(run, own!))) ?? [];
  return [...variants, ...others, ...listDeletedScenarios(runs, records, candidate)];
}

/** Returns the last gated runs of each scenario whose file has been deleted since its last gate. */
function listDeletedScenarios(runs: RunEntries, records: readonly BatchRecord[], candidate: RunSet): RunEntries {
  const isDeleted = ({ file }: RunEntry): boolean => file !== undefined && !existsSync(file);
  // A job that only merges shards may have no scenario files.
  if (candidate.runs.some(isDeleted)) return [];
  const gated = records
    .filter(({ gate }) => gate)
    .toSorted((a, b) => Date.parse(a.invokedAt) - Date.parse(b.invokedAt));
  const lastGates = new Map(gated.map(({ scenario, invokedAt }) => [scenario, invokedAt]));
  return runs.filter((run) => lastGates.get(run.scenario) === run.invokedAt && recordsFaults(run) && isDeleted(run));
}

/** A command that lacks a known variant is another experiment, so it adds none. Older versions accepted it at once. */
function listKnownVariants(commands: readonly RunEntries[]): RunEntries {
  let known: RunEntries = [];
  for (const runs of commands.filter(({ length }) => length > 0)) {
    const keys = new Set(runs.map(getVariantKey));
    const isOld = ![...known, ...runs].some(recordsFaults);
    if (isOld || known.every((run) => keys.has(getVariantKey(run)))) known = runs;
  }
  return known;
}

/** A scenario has another file and another name if its file is gone, and a newer scenario has the same steps. */
export function followMovedFiles(baseline: RunSet, candidate: RunSet): RunSet {
  const tested = new Set(candidate.runs.map(({ scenario }) => scenario));
  const scenarios = groupRuns([...baseline.runs, ...candidate.runs], 'scenario');
  const files = new Map<string, string>();
  for (const runs of scenarios) {
    const last = runs.at(-1)!;
    if (tested.has(last.scenario) || !recordsFaults(last) || last.file === undefined || existsSync(last.file)) continue;
    const isSuccessor = (later: RunEntries): boolean =>
      tested.has(later[0]!.scenario) &&
      later[0]!.invokedAt > last.invokedAt &&
      later.some((run) => recordsFaults(run) && findEdits([last], [run]).every(({ what }) => what !== TIMELINE));
    const file = scenarios.find(isSuccessor)?.at(-1)?.file;
    if (file !== undefined) files.set(last.scenario, file);
  }
  const move = (run: RunEntry): RunEntry =>
    files.has(run.scenario) ? { ...run, file: files.get(run.scenario)! } : run;
  return { ...baseline, runs: baseline.runs.map(move) };
}

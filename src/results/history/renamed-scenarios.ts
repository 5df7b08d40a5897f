/** A scenario lists its earlier names under `formerly`, and takes over the runs that were stored under these names. */
import { unique } from '../../base/collections/lists.ts';
import { formatList } from '../../base/text/format.ts';
import type { MissingEvidence } from './compare/comparison.ts';
import type { HistoryData } from './history-data.ts';
import { createSweepJoiner } from './join-swept-runs.ts';
import { byInvocation, type RunEntries, type RunEntry } from './run-entry.ts';

interface ScenarioRename {
  readonly from: string;
  readonly to: string;
  /** The command that has declared it, or has reverted an earlier rename. Later runs with the old name belong to another scenario. */
  readonly invokedAt: string;
}

type Joiner = <Data extends HistoryData>(data: Data) => Data;

/**
 * Keeps trends and baselines together when a scenario gets another name or a sweep. Do not store the result of the
 * returned function.
 * @param runs all runs that are compared or displayed together
 */
export function createHistoryJoiner(runs: RunEntries): Joiner {
  const renames = findScenarioRenames(runs);
  if (renames.length === 0) return createSweepJoiner(runs);
  const getName = (name: string, at: string): string => applyRenames(renames, name, at);
  const rename = <Item extends Pick<RunEntry, 'scenario' | 'invokedAt'>>(item: Item): Item => {
    const scenario = getName(item.scenario, item.invokedAt);
    return scenario === item.scenario ? item : { ...item, scenario };
  };
  const renamed = new Map(runs.map((run) => [run, rename(run)]));
  const joinSweeps = createSweepJoiner([...renamed.values()]);
  return (data) =>
    joinSweeps({
      ...data,
      runs: data.runs.map((run) => renamed.get(run) ?? rename(run)),
      notRun: (data.notRun ?? []).map(rename),
      records: (data.records ?? []).map((record) => ({
        ...rename(record),
        checks: record.checks.map((check) => ({ ...check, scenario: getName(check.scenario, record.invokedAt) })),
      })),
    });
}

/** Returns the current name of the scenario that had `name` at a time. */
function applyRenames(renames: readonly ScenarioRename[], name: string, at: string): string {
  return renames.reduce(
    (current, { from, to, invokedAt }) => (current === from && at < invokedAt ? to : current),
    name,
  );
}

/** Returns the renames in the order of their commands. Two names that have run in one command are never joined. */
function findScenarioRenames(runs: RunEntries): readonly ScenarioRename[] {
  if (runs.every(({ formerly }) => formerly === undefined)) return [];
  const originals = runs.filter(({ isReplay }) => isReplay !== true).sort(byInvocation);
  const commandsByName = new Map<string, Set<string>>();
  const getCommands = (name: string): Set<string> => commandsByName.getOrInsertComputed(name, () => new Set<string>());
  const renames: ScenarioRename[] = [];
  const lastRuns = new Map<string, RunEntry>();
  // A revert removes the `formerly` line too. The old name then returns with its old content, or in its successor's file.
  const findRevertedName = ({ scenario, file, madeOf }: RunEntry): string | undefined => {
    const last = lastRuns.get(scenario);
    if (last === undefined || commandsByName.get(scenario)?.has(last.invokedAt) === true) return undefined;
    const successor = applyRenames(renames, scenario, last.invokedAt);
    const hasOldContent = madeOf['scenario'] !== undefined && madeOf['scenario'] === last.madeOf['scenario'];
    return hasOldContent || (file !== undefined && file === lastRuns.get(successor)?.file) ? successor : undefined;
  };
  for (const [invokedAt, command] of Map.groupBy(originals, (run) => run.invokedAt)) {
    const claims = new Map(groupClaims(command));
    for (const run of command) {
      const from = findRevertedName(run);
      if (from !== undefined && !claims.has(from)) claims.set(from, [run.scenario]);
    }
    for (const run of command) {
      getCommands(run.scenario).add(invokedAt);
      lastRuns.set(run.scenario, run);
    }
    for (const [from, [to = '', ...others]] of claims) {
      const earlier = [...getCommands(from)];
      if (others.length > 0 || earlier.length === 0 || earlier.some((at) => getCommands(to).has(at))) continue;
      renames.push({ from, to, invokedAt });
      for (const at of earlier) getCommands(to).add(at);
      commandsByName.delete(from);
    }
  }
  return renames;
}

/** Returns the scenarios that list each name under `formerly`. */
function groupClaims(runs: RunEntries): ReadonlyMap<string, readonly string[]> {
  const claims = runs.flatMap(({ scenario, formerly = [] }) => formerly.map((name) => ({ name, scenario })));
  const groups = Map.groupBy(claims, ({ name }) => name);
  return new Map([...groups].map(([name, group]) => [name, unique(group.map(({ scenario }) => scenario))]));
}

/** Lists the `formerly` entries of a batch that have no effect, because their scenarios would silently start new baselines. */
export function findRenameConflicts(runs: RunEntries): readonly (MissingEvidence & { readonly scenario: string })[] {
  return [...groupClaims(runs)].flatMap(([name, scenarios]) => {
    const isInUse = runs.some(({ scenario }) => scenario === name);
    if (!isInUse && scenarios.length === 1) return [];
    const why = isInUse
      ? `'formerly' names ${name}, but a scenario with that name still runs. Remove it from 'formerly', or rename that scenario`
      : `${formatList(scenarios)} have ${name} under 'formerly'. Keep it in only one of them`;
    return scenarios.map((scenario) => ({ scenario, what: 'scenario', why }));
  });
}

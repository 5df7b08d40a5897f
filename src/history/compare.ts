import { groupBy } from '../group-by.ts';
import { comparedChecks } from './compared-checks.ts';
import { comparedMeasures } from './compared-measures.ts';
import type { ComparedRuns, ComparedScenario, Comparison, ScenarioName } from './comparison.ts';
import { variantKey } from './latest-results.ts';
import { missingEvidence, withoutRedefined } from './missing-evidence.ts';
import { checkRenamer, renamedChecks } from './renamed-checks.ts';
import { isConclusive, type RunEntry } from './run-entry.ts';
import { withSignificance } from './significance.ts';
import { unrepeatable } from './unrepeatable.ts';
import { whatChanged } from './what-changed.ts';

type Runs = readonly RunEntry[];

export interface CompareOptions {
  /** a share: 0.1 */
  readonly tolerance: number;
}

/** Compares two sets of runs, scenario by scenario. Both are ordered oldest first. */
export function compareRuns(before: Runs, after: Runs, { tolerance }: CompareOptions): Comparison {
  const renamed = checkRenamer([...before, ...after]);
  const [old, young] = [runsByScenario(before.map(renamed)), runsByScenario(after.map(renamed))];
  const onlyIn = (own: typeof old, others: typeof old): ScenarioName[] =>
    [...own].flatMap(([key, [run]]) => {
      if (run === undefined || others.has(key)) return [];
      return [{ scenario: run.scenario, variant: run.variant }];
    });
  const pairs = [...young].flatMap(([key, later]) => {
    const earlier = old.get(key);
    return earlier === undefined ? [] : [compareScenario(earlier, later, tolerance)];
  });
  const renames = renamedChecks([...before, ...after]);
  return {
    schema: 'chaos.compare/1',
    tolerance,
    scenarios: withSignificance(pairs, tolerance),
    onlyBefore: onlyIn(old, young),
    onlyAfter: onlyIn(young, old),
    ...(renames.length > 0 && { renamed: renames }),
  };
}

/** Groups runs by `variantKey`. An inconclusive attempt is left out if the same command retried it. */
export function runsByScenario(runs: Runs): ReadonlyMap<string, Runs> {
  const attemptKey = (run: RunEntry): string =>
    JSON.stringify([variantKey(run), run.seed, run.invokedAt]);
  const lastAttempts = new Map(runs.map((run) => [attemptKey(run), run]));
  return groupBy(
    runs.filter((run) => isConclusive(run) || lastAttempts.get(attemptKey(run)) === run),
    variantKey,
  );
}

function compareScenario(before: Runs, after: Runs, tolerance: number): ComparedScenario {
  const [first] = after;
  const [earlier, later] = [distinct(before), distinct(after)];
  const identities = new Set(earlier.map(identityOf));
  const isAfter = new Set(after);
  return {
    scenario: first?.scenario ?? '',
    variant: first?.variant ?? [],
    before: sideOf(before),
    after: sideOf(after),
    repeated: after.filter((run) => run.digest !== '' && identities.has(identityOf(run))).length,
    changed: whatChanged(before.at(-1)?.madeOf ?? {}, after.at(-1)?.madeOf ?? {}),
    unrepeatable: [...unrepeatable([...before, ...after])]
      .filter(([run]) => isAfter.has(run))
      .map(([run, other]) => ({ before: other.directory, after: run.directory })),
    checks: comparedChecks(withoutRedefined(earlier, later), later),
    measures: comparedMeasures(withoutRedefined(earlier, later), later),
    missing: missingEvidence(before, after, tolerance),
  };
}

/** The same events give other results when the scenario's checks or measures have changed. */
function identityOf({ digest, outcome, checks, measures }: RunEntry): string {
  const values = measures.map(({ name, value }) => [name, value]);
  const outcomes = checks.map((check) => [check.name, check.outcome]);
  return JSON.stringify([digest, outcome, outcomes, values]);
}

/** Identical runs in the warp clock are one sample. The newest of them is kept. */
function distinct(runs: Runs): Runs {
  const keyOf = (run: RunEntry): string | RunEntry =>
    run.clock === 'warp' && run.digest !== '' ? identityOf(run) : run;
  const newest = new Set(new Map(runs.map((run) => [keyOf(run), run])).values());
  return runs.filter((run) => newest.delete(run));
}

function sideOf(runs: Runs): ComparedRuns {
  const counts = groupBy(runs, ({ outcome }) => outcome);
  return {
    runs: runs.map(({ id, directory, report, seed, outcome }) => {
      return { id, directory, report, seed, outcome };
    }),
    outcomes: Object.fromEntries([...counts].map(([outcome, own]) => [outcome, own.length])),
    proofs: runs.filter(isConclusive).length,
  };
}

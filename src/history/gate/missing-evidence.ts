import { mean } from 'simple-statistics';
import { formatCount, formatList, formatPercent } from '../../check/format.ts';
import { unique } from '../../collections/lists.ts';
import {
  createRemovedStepTest,
  excludeRedefinedMeasures,
  findRedefinedMeasures,
  findSilencedChecks,
  findWeakenedChecks,
} from '../compare/changed-definitions.ts';
import { getDecidedOutcomes } from '../compare/compare-checks.ts';
import { getComparableValue, groupMeasuresByName } from '../compare/compare-measures.ts';
import type { MissingEvidence } from '../compare/comparison.ts';
import { BATCH_RULE, getNewestBatchRuns } from '../batches.ts';
import { findAmbiguousRenames } from '../renamed-checks.ts';
import { type RunEntries, isConclusive, type EntryMeasure, type RunEntry } from '../run-entry.ts';

/**
 * Lists the runs, checks and measures of one scenario that cannot be compared, with the reasons. The statistics use
 * only the results that exist, and a missing result often hides a serious failure.
 */
export function findMissingEvidence(
  before: RunEntries,
  after: RunEntries,
  tolerance: number,
): readonly MissingEvidence[] {
  const [earlier, later] = [before.filter(isConclusive), after.filter(isConclusive)];
  const missing = [...findInconclusiveRuns(after), ...findSeedShortfall(before, after)];
  if (earlier.length === 0) {
    missing.push({ what: 'baseline', why: `no conclusive result in ${formatCount(before.length, 'run')}` });
  }
  if (earlier.length === 0 || later.length === 0) return missing;
  const isRemoved = createRemovedStepTest(earlier, later);
  return [
    ...missing,
    ...findAmbiguousRenames([...before, ...after]),
    ...findMissingChecks(earlier, later),
    ...findWeakenedChecks(earlier, later),
    ...findSilencedChecks(earlier, later),
    ...findRedefinedMeasures(earlier, later),
    ...findMissingMeasures(excludeRedefinedMeasures(earlier, later), later, tolerance),
  ].filter(({ what }) => !isRemoved(what));
}

export function findInconclusiveRuns(runs: RunEntries): readonly MissingEvidence[] {
  const inconclusive = runs.filter((run) => !isConclusive(run));
  const [first] = inconclusive;
  if (first === undefined) return [];
  const count = `${inconclusive.length} of ${formatCount(runs.length, 'run')}`;
  const why = `no conclusive result in ${count} (seed ${first.seed}: ${first.reason})`;
  return [{ what: 'runs', why }];
}

function findSeedShortfall(before: RunEntries, after: RunEntries): readonly MissingEvidence[] {
  const seedCount = (runs: RunEntries): number => new Set(runs.map(({ seed }) => seed)).size;
  const newest = getNewestBatchRuns(before);
  const [expected, actual] = [seedCount(newest), seedCount(after)];
  if (actual >= expected) return [];
  const why = `only ${formatCount(actual, 'seed')} ran, but the baseline has ${expected}; run at least ${expected} seeds`;
  const commandCount = unique(newest.map(({ invokedAt }) => invokedAt)).length;
  const note = commandCount > 1 ? `. Its newest batch has ${commandCount} commands, because ${BATCH_RULE}` : '';
  return [{ what: 'runs', why: why + note }];
}

function findMissingChecks(before: RunEntries, after: RunEntries): readonly MissingEvidence[] {
  const hasCheck = (name: string) => (run: RunEntry) => run.checks.some((item) => item.name === name);
  const names = unique([...before, ...after].flatMap(({ checks }) => checks.map(({ name }) => name)));
  const decided = new Map(after.map((run) => [run, getDecidedOutcomes(run)]));
  return names.flatMap((what) => {
    const undecided = after.filter(hasCheck(what)).filter((run) => decided.get(run)?.has(what) !== true);
    if (undecided.length > 0) {
      const why = `inconclusive in ${undecided.length} of ${formatCount(after.length, 'run')}`;
      return [{ what, why }];
    }
    const why = explainAbsence(before, after, hasCheck(what));
    if (why === undefined) return [];
    return [{ what, why: mayBeRenamed(what, before, after) ? `${why}. ${RENAME_HINT}` : why }];
  });
}

const RENAME_HINT = "If you renamed the check, put its old name under 'formerly' in the scenario.";

/**
 * Returns true if a check was probably renamed: it is missing from the later runs, no check lists it under `formerly`,
 * and a new check has appeared since it last ran.
 */
function mayBeRenamed(name: string, before: RunEntries, after: RunEntries): boolean {
  const currentChecks = after.flatMap(({ checks }) => checks);
  if (currentChecks.some((check) => check.name === name || check.formerly?.includes(name) === true)) return false;
  const lastRunWithCheck = before.findLast(({ checks }) => checks.some((check) => check.name === name));
  const earlier = new Set(lastRunWithCheck?.checks.map((check) => check.name));
  return currentChecks.some((check) => !earlier.has(check.name));
}

/**
 * Returns an explanation if a smaller fraction of the later runs has a check or measure. Fractions are compared because
 * it may exist only for some seeds.
 */
function explainAbsence(
  before: RunEntries,
  after: RunEntries,
  hasItem: (run: RunEntry) => boolean,
): string | undefined {
  const [earlierCount, laterCount] = [before.filter(hasItem).length, after.filter(hasItem).length];
  if (laterCount * before.length >= earlierCount * after.length) return undefined;
  return `missing in ${after.length - laterCount} of ${formatCount(after.length, 'run')}, although the baseline has it`;
}

function findMissingMeasures(before: RunEntries, after: RunEntries, tolerance: number): readonly MissingEvidence[] {
  const [earlier, later] = [groupMeasuresByName(before), groupMeasuresByName(after)];
  return unique([...earlier.keys(), ...later.keys()]).flatMap((what) => {
    const [from, to] = [earlier.get(what) ?? [], later.get(what) ?? []];
    if ((to.at(-1) ?? from.at(-1))?.better === 'neither') return [];
    const why =
      explainAbsence(before, after, ({ measures }) => measures.some(({ name }) => name === what)) ??
      explainInexact(from, to) ??
      explainRerouteChange(from, to) ??
      explainIncomparable(from, to, tolerance);
    return why === undefined ? [] : [{ what, why }];
  });
}

type EntryMeasureList = readonly EntryMeasure[];

/** "Not converged" and "no reroute" are results too, although they have no value. */
function hasResult(measure: EntryMeasure): boolean {
  const { status } = measure;
  return getComparableValue(measure) !== undefined || status === 'not-converged' || status === 'no-reroute';
}

function explainInexact(before: EntryMeasureList, after: EntryMeasureList): string | undefined {
  const [earlierCount, laterCount] = [before.filter(hasResult).length, after.filter(hasResult).length];
  if (laterCount === after.length && (earlierCount > 0 || before.length === 0)) return undefined;
  const partial = after.filter(({ status }) => status === 'partial').length;
  return [
    `has a value in ${earlierCount} of ${formatCount(before.length, 'run')} before, and in ${laterCount} of ${after.length} now`,
    ...(partial > 0
      ? [`only a bound in ${formatCount(partial, 'run')}, because an outage had not ended or data is missing`]
      : []),
  ].join('; ');
}

/**
 * Returns an explanation if the fraction of runs in which traffic was not rerouted has changed. Such runs have no
 * convergence time, so they cannot be compared with the other runs.
 */
function explainRerouteChange(before: EntryMeasureList, after: EntryMeasureList): string | undefined {
  const [earlierCount = 0, laterCount = 0] = [before, after].map(
    (side) => side.filter(({ status }) => status === 'no-reroute').length,
  );
  if (earlierCount * after.length === laterCount * before.length) return undefined;
  return `traffic was lost without a reroute in ${earlierCount} of ${formatCount(before.length, 'run')} before, and in ${laterCount} of ${after.length} now`;
}

function explainIncomparable(before: EntryMeasureList, after: EntryMeasureList, tolerance: number): string | undefined {
  const numeric = [...before, ...after].filter(({ value }) => typeof value === 'number');
  const units = unique(numeric.map(({ unit }) => `'${unit}'`));
  if (units.length > 1) return `its values have different units: ${formatList(units)}`;
  const [earlierAnsweredRatio, laterAnsweredRatio] = [before, after].map((side) => {
    const ratios = side.flatMap(({ answered }) => answered ?? []);
    return ratios.length === 0 ? undefined : mean(ratios);
  });
  if (earlierAnsweredRatio === undefined || laterAnsweredRatio === undefined) return undefined;
  if (laterAnsweredRatio >= earlierAnsweredRatio * (1 - tolerance)) return undefined;
  return `latency counts only answered requests, and fewer were answered: ${formatPercent(earlierAnsweredRatio)} before, ${formatPercent(laterAnsweredRatio)} now`;
}

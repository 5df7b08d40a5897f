import { mean } from 'simple-statistics';
import { formatCount, formatList, formatMeasure, formatPercent } from '../../../base/text/format.ts';
import { maxOf } from '../../../base/collections/lists.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import { formatDifference } from '../../report/baseline/format-baseline-comparison.ts';
import { aggregateBounded, formatBoundedValue, formatBoundSign, type ValueRange } from '../../report/bounded-value.ts';
import { list, section, type Block } from '../../report/document/document.ts';
import { OUTCOME_COUNT_LABELS } from '../../report/format-values.ts';
import { classifyMeasure, isOrdered } from './compare-measures.ts';
import {
  formatScenarioName,
  type CheckCount,
  type ComparedCheck,
  type ComparedItem,
  type ComparedMeasure,
  type ComparedRuns,
  type ComparedScenario,
  type ComparedValue,
  type RenamedCheck,
  type RunComparison,
} from './comparison.ts';

/** Lists the checks that were matched by an old name. A scenario declares those names with `formerly`. */
export function describeRenames(renamed: readonly RenamedCheck[]): Block {
  const lines = renamed.map(
    (rename) =>
      `${formatScenarioName(rename)}: ${formatList(rename.matched.map((name) => `"${name}"`))} → "${rename.name}"`,
  );
  return section("checks matched through 'formerly':", [list(lines)]);
}

/** Returns a word such as 'passed'. An outcome without a label, such as 'unfinished', is returned unchanged. */
export function formatRunOutcome(outcome: string): string {
  return getOwn(OUTCOME_COUNT_LABELS, outcome) ?? outcome;
}

/** Returns, for example, '10 runs: 8 passed, 2 failed'. */
export function formatComparedRuns({ runs, outcomes }: ComparedRuns): string {
  const counts = Object.entries(outcomes).map(([outcome, count]) => `${count} ${formatRunOutcome(outcome)}`);
  return `${formatCount(runs.length, 'run')}: ${counts.join(', ')}`;
}

/** Formats the mean of numeric values. Other values are counted: 'fw-a in 8 of 10, fw-b in 2 of 10'. */
export function formatMeanOrCounts(values: readonly ComparedValue[], unit: string, range?: ValueRange): string {
  if (values.length === 0) return '-';
  const numbers = values.filter((value) => typeof value === 'number');
  if (numbers.length === values.length) return formatBoundedValue({ value: mean(numbers), range }, unit);
  const counts = [...Map.groupBy(values, String)].sort(([, a], [, b]) => b.length - a.length);
  return counts.map(([value, group]) => `${value} in ${group.length} of ${values.length}`).join(', ');
}

/** Formats the earlier or the later values. Bounds that the statistics leave out are given apart from the mean. */
export function formatSide(measure: ComparedMeasure, side: 'before' | 'after'): string {
  const { [side]: values, unit, bounds: { [side]: bounds = [], areCounted = false } = {} } = measure;
  const exact = formatMeanOrCounts(values, unit, measure.ranges?.[side]);
  if (bounds.length === 0) return exact;
  if (areCounted) return formatBoundSign(bounds[0]?.bound) + formatMeanOrCounts(values, unit);
  const bound = formatBoundedValue(aggregateBounded(bounds, mean), unit);
  if (values.length === 0) return bound;
  return `${exact}, but ${bound} in ${bounds.length} of ${bounds.length + values.length}`;
}

/** Returns, for example, '1.91 s → 3.4 s'. */
export function formatBeforeAfter(measure: ComparedMeasure): string {
  return `${formatSide(measure, 'before')} → ${formatSide(measure, 'after')}`;
}

/** Formats the difference, such as '+1.5 s'. For non-numeric values it is a percentage of runs, such as '-40 %'. */
export function formatSignedDifference(measure: ComparedMeasure): string {
  const delta = measure.difference?.difference;
  if (delta === undefined) return '';
  if (measure.bounds?.areCounted)
    return formatBoundSign(measure.bounds.after[0]?.bound) + formatDifference(delta, measure.unit);
  return isNumeric(measure) ? formatDifference(delta, measure.unit) : `${delta > 0 ? '+' : ''}${formatPercent(delta)}`;
}

/** Formats the 95 % confidence interval of the difference, such as '+0.8 to +2.2 s'. Returns '' if there is none. */
export function formatConfidenceInterval(measure: ComparedMeasure): string {
  const { low = -Infinity, high = Infinity } = measure.difference ?? {};
  if (!Number.isFinite(low) || !Number.isFinite(high) || !isNumeric(measure) || measure.bounds?.areCounted) return '';
  const [from, to] = [formatDifference(low, measure.unit), formatDifference(high, measure.unit)];
  const unit = / \S+$/.exec(to)?.[0] ?? '';
  return `${unit !== '' && from.endsWith(unit) ? from.slice(0, -unit.length) : from} to ${to}`;
}

export function formatDifferenceWithInterval(measure: ComparedMeasure): string {
  const [interval, confirmation] = [formatConfidenceInterval(measure), formatConfirmation(measure)];
  const evidence = confirmation ?? (interval === '' ? undefined : `95 % confidence interval ${interval}`);
  return formatSignedDifference(measure) + (evidence === undefined ? '' : `; ${evidence}`);
}

/** Replaces the confidence interval of a change that other evidence has confirmed, because that interval can include 0. */
export function formatConfirmation({ confirmedBy, difference }: ComparedItem): string | undefined {
  if (confirmedBy === 'gate') return 'confirmed by the gate';
  const includesZero = difference !== null && difference.low <= 0 && difference.high >= 0;
  return confirmedBy === 'seeds' && includesZero ? 'confirmed seed by seed' : undefined;
}

function isNumeric({ before, after }: ComparedMeasure): boolean {
  return [...before, ...after].every((value) => typeof value === 'number');
}

/** Returns, for example, 'failed in 2 of 10 runs'. */
export function formatCheckCount({ held: passed, failed, known }: CheckCount): string {
  const total = passed + failed + known;
  if (total === 0) return 'no result';
  const count = failed + known;
  const runs = (n: number): string => (total === 1 ? '1 run' : `${n} of ${total} runs`);
  if (count === 0) return `passed in ${runs(total)}`;
  return `${failed === 0 ? 'failed as expected' : 'failed'} in ${runs(count)}`;
}

/** Returns, for example, 'passed in 10 of 10 runs → failed in 2 of 10 runs'. */
export function formatCheckChange({ before, after }: ComparedCheck): string {
  return `${formatCheckCount(before)} → ${formatCheckCount(after)}`;
}

export function formatUnrepeatable(count: number): string {
  return `${formatCount(count, 'run')} differed from an earlier run with the same scenario, seed and build: this is a bug in chaos`;
}

/** The direction of a change. 'moved' means that it changed, but is neither better nor worse as far as chaos knows. */
export type ChangeDirection = 'worse' | 'better' | 'moved';

/**
 * Returns the direction of a change that is significant and exceeds the tolerance, or undefined for any other change.
 */
export function classifyMeasureChange(measure: ComparedMeasure, tolerance: number): ChangeDirection | undefined {
  const change = classifyMeasure(measure, tolerance);
  if (measure.judged !== 'moved' || change === 'same' || change === 'unresolved') return undefined;
  const { better } = measure;
  if (better === null || better === 'neither' || !isOrdered(measure)) return 'moved';
  return (change === 'higher') === (better === 'lower') ? 'worse' : 'better';
}

/**
 * Returns the direction of a check's change. A check that always passed and now fails is worse, without a significance
 * test.
 */
export function classifyCheckChange({ before, after, judged, difference }: ComparedCheck): ChangeDirection | undefined {
  const failuresBefore = before.failed + before.known;
  const failuresAfter = after.failed + after.known;
  if (before.held > 0 && failuresBefore === 0 && failuresAfter > 0) return 'worse';
  if (before.held === 0 && failuresBefore > 0 && failuresAfter === 0 && after.held > 0) return 'better';
  if (judged !== 'moved') return undefined;
  return (difference?.difference ?? 0) > 0 ? 'worse' : 'better';
}

/** The checks and measures of a scenario, grouped by how they changed. Regressions come first. */
export interface ClassifiedResults {
  readonly checks: readonly { readonly check: ComparedCheck; readonly direction: ChangeDirection }[];
  readonly measures: readonly { readonly measure: ComparedMeasure; readonly direction: ChangeDirection }[];
  /** Measures whose means differ, but within their resolution, or with too few runs to rule out chance. */
  readonly possiblyChangedMeasures: readonly ComparedMeasure[];
  /** Checks that fail more often, but not significantly. */
  readonly possiblyWorseChecks: readonly ComparedCheck[];
  readonly withinToleranceCount: number;
  /** The number of results that show no change, but have too few runs for a significance test. */
  readonly tooFewRunsCount: number;
  readonly notSignificantCount: number;
  /** The number of results that have no value on one side. */
  readonly unknown: number;
}

const DIRECTIONS_WORST_FIRST: readonly ChangeDirection[] = ['worse', 'moved', 'better'];

export function classifyResults(scenario: ComparedScenario, tolerance: number): ClassifiedResults {
  const sortByDirection = <T extends { direction: ChangeDirection }>(all: readonly T[]): readonly T[] =>
    DIRECTIONS_WORST_FIRST.flatMap((direction) => all.filter((each) => each.direction === direction));
  const checks = scenario.checks.flatMap((check) => {
    const direction = classifyCheckChange(check);
    return direction === undefined ? [] : [{ check, direction }];
  });
  const measures = scenario.measures.flatMap((measure) => {
    const direction = classifyMeasureChange(measure, tolerance);
    return direction === undefined ? [] : [{ measure, direction }];
  });
  const changedItems = new Set<unknown>([
    ...checks.map(({ check }) => check),
    ...measures.map(({ measure }) => measure),
  ]);
  const remainingItems = [...scenario.checks, ...scenario.measures].filter((item) => !changedItems.has(item));
  const isDifferent = (item: (typeof remainingItems)[number]): boolean =>
    'unit' in item
      ? classifyMeasure(item, tolerance) !== 'same'
      : item.seedsNeeded !== undefined && (item.difference?.difference ?? 0) > 0;
  const count = (significance: readonly string[]): number =>
    remainingItems.filter((item) => significance.includes(item.judged) && !isDifferent(item)).length;
  return {
    checks: sortByDirection(checks),
    measures: sortByDirection(measures),
    possiblyChangedMeasures: scenario.measures.filter((measure) => !changedItems.has(measure) && isDifferent(measure)),
    possiblyWorseChecks: scenario.checks.filter((check) => !changedItems.has(check) && isDifferent(check)),
    withinToleranceCount: count(['steady', 'moved']),
    tooFewRunsCount: count(['too-few']),
    notSignificantCount: count(['open']),
    unknown: count(['unknown']),
  };
}

export function countRegressions({ checks, measures }: ClassifiedResults): number {
  return [...checks, ...measures].filter(({ direction }) => direction === 'worse').length;
}

export function hasNothingToReport(scenario: ComparedScenario, classified: ClassifiedResults): boolean {
  const { checks, measures, possiblyChangedMeasures, possiblyWorseChecks, unknown } = classified;
  const lists = [
    scenario.unrepeatable,
    scenario.missing,
    checks,
    measures,
    possiblyChangedMeasures,
    possiblyWorseChecks,
  ];
  const hasNewInputs = (scenario.inputs?.files.length ?? 0) + (scenario.inputs?.parameters.length ?? 0) > 0;
  return unknown === 0 && !hasNewInputs && lists.every((list) => list.length === 0);
}

export function explainUndecided(items: readonly ComparedItem[]): string {
  const needsRuns = items.some(({ seedsNeeded }) => seedsNeeded !== undefined);
  return needsRuns ? 'more runs are needed to rule out chance' : 'the samples are too coarse to confirm it';
}

export function formatUnresolved({ resolution = 0, unit }: ComparedMeasure): string {
  return `its resolution (${formatMeasure({ value: resolution, unit })}) can explain this; raise the probe's 'rate' or lower the observer's 'poll', and run the old and the new files again`;
}

/** Returns, for example, 'about 6 seeds are needed on each side'. */
export function formatSeedsNeeded(...items: readonly ComparedItem[]): string {
  const maxSeeds = maxOf(items.map(({ seedsNeeded = 0 }) => seedsNeeded));
  return `about ${maxSeeds} seeds are needed on each side`;
}

/** Returns, for example, '2 regressions and 1 improvement in 14 scenarios'. */
export function formatComparisonHeadline(comparison: RunComparison): string {
  const { scenarios, absent = [] } = comparison;
  if (scenarios.length === 0) {
    return absent.length > 0 ? 'Nothing can be compared: results are missing' : 'These runs have no scenario in common';
  }
  return `${formatChangeCounts(comparison)}${isIncomplete(comparison) ? '; some results are missing' : ''}`;
}

export function isIncomplete({ scenarios, onlyBefore, absent = [] }: RunComparison): boolean {
  return absent.length + onlyBefore.length > 0 || scenarios.some(({ missing }) => missing.length > 0);
}

function formatChangeCounts({ scenarios, tolerance }: RunComparison): string {
  const classified = scenarios.map((item) => classifyResults(item, tolerance));
  const directions = classified.flatMap(({ checks, measures }) =>
    [...checks, ...measures].map(({ direction }) => direction),
  );
  const counts = DIRECTIONS_WORST_FIRST.flatMap((direction) => {
    const count = directions.filter((each) => each === direction).length;
    const noun = direction === 'moved' && count < directions.length ? 'other change' : CHANGE_NOUNS[direction];
    return count === 0 ? [] : [formatCount(count, noun)];
  });
  const differing = classified.filter(
    (item) => item.possiblyChangedMeasures.length + item.possiblyWorseChecks.length > 0,
  );
  const scenarioCount = formatCount(scenarios.length, 'scenario');
  if (counts.length > 0) return `${formatList(counts)} in ${scenarioCount}`;
  if (differing.length > 0) {
    const share = differing.length < scenarios.length ? `${differing.length} of ${scenarioCount}` : scenarioCount;
    const items = differing.flatMap((item) => [...item.possiblyChangedMeasures, ...item.possiblyWorseChecks]);
    return `Results differ in ${share}, but ${explainUndecided(items)}`;
  }
  return scenarios.every(({ repeated, after }) => repeated === after.runs.length)
    ? `The runs are identical in ${scenarioCount}`
    : `No significant change in ${scenarioCount}`;
}

const CHANGE_NOUNS: Readonly<Record<ChangeDirection, string>> = {
  worse: 'regression',
  better: 'improvement',
  moved: 'significant change',
};

/** Returns, for example, 'other checks and measures: 21 within the 10 % tolerance, 3 with no significant change'. */
export function formatUnchangedCounts(
  { withinToleranceCount, tooFewRunsCount, notSignificantCount, unknown }: ClassifiedResults,
  tolerance: number,
): string {
  const parts = [
    ...(withinToleranceCount > 0 ? [`${withinToleranceCount} within the ${formatPercent(tolerance)} tolerance`] : []),
    ...(tooFewRunsCount > 0 ? [`${tooFewRunsCount} with too few runs to tell`] : []),
    ...(notSignificantCount > 0 ? [`${notSignificantCount} with no significant change`] : []),
    ...(unknown > 0 ? [`${unknown} with no result before or after`] : []),
  ];
  return parts.length === 0 ? '' : `other checks and measures: ${parts.join(', ')}`;
}

import { mean } from 'simple-statistics';
import { countText, listText, percentText } from '../check/words.ts';
import { groupBy } from '../group-by.ts';
import { measureText } from '../report/figures.ts';
import { isOrdered, toleratedOf } from './compared-measures.ts';
import type { CheckCount, ComparedCheck, ComparedMeasure, ComparedRuns } from './comparison.ts';
import type { ComparedScenario, Comparison, Figure, ScenarioName, Value } from './comparison.ts';
import type { RenamedCheck } from './comparison.ts';

/** What a comparison says, the same on a terminal and on a page. */

/** 'flaky-wan, loss=10%' */
export function scenarioText({ scenario, variant }: ScenarioName): string {
  return [scenario, ...variant].join(', ');
}

/** 'flaky-wan: "old name" → "new name"' */
export function renameText(rename: RenamedCheck): string {
  const matched = listText(rename.matched.map((name) => `"${name}"`));
  return `${scenarioText(rename)}: ${matched} → "${rename.name}"`;
}

/** The terminal block that lists the checks matched through `formerly`. Empty if there are none. */
export function renameLines(renamed: readonly RenamedCheck[]): readonly string[] {
  if (renamed.length === 0) return [];
  return ["checks matched through 'formerly':", ...renamed.map((one) => `  ${renameText(one)}`)];
}

export const RESULT_WORDS: Readonly<Record<string, string>> = {
  pass: 'passed',
  fail: 'failed',
  'not-clean': 'with failed cleanup',
};

/** '10 runs: 8 passed, 2 failed' */
export function runsText({ runs, outcomes }: ComparedRuns): string {
  const counts = Object.entries(outcomes).map(([outcome, count]) => {
    return `${String(count)} ${RESULT_WORDS[outcome] ?? outcome}`;
  });
  return `${countText(runs.length, 'run')}: ${counts.join(', ')}`;
}

/** The mean of numbers, or the count of each other value: 'fw-a in 8 of 10, fw-b in 2 of 10' */
export function middleText(values: readonly Value[], unit: string): string {
  if (values.length === 0) return '-';
  const numbers = values.filter((value) => typeof value === 'number');
  if (numbers.length === values.length) return measureText({ value: mean(numbers), unit });
  const counts = [...groupBy(values, String)].sort(([, a], [, b]) => b.length - a.length);
  return counts
    .map(([value, own]) => `${value} in ${String(own.length)} of ${String(values.length)}`)
    .join(', ');
}

/** '1.91 s → 3.4 s' */
export function rangeText({
  before,
  after,
  unit,
}: Pick<ComparedMeasure, 'before' | 'after' | 'unit'>): string {
  return `${middleText(before, unit)} → ${middleText(after, unit)}`;
}

function signed(value: number, unit: string): string {
  return `${value > 0 ? '+' : ''}${measureText({ value, unit })}`;
}

/** '+1.5 s', of what is no number the share of runs: '-40 %' */
export function byText(measure: ComparedMeasure): string {
  const by = measure.difference?.difference;
  if (by === undefined) return '';
  return isNumeric(measure) ? signed(by, measure.unit) : `${by > 0 ? '+' : ''}${percentText(by)}`;
}

/** Where the true difference is, 95 % sure: '+0.8 to +2.2 s'; '' where nothing is known of it */
export function intervalText(measure: ComparedMeasure): string {
  const { low = -Infinity, high = Infinity } = measure.difference ?? {};
  if (!Number.isFinite(low) || !Number.isFinite(high) || !isNumeric(measure)) return '';
  const [from, to] = [signed(low, measure.unit), signed(high, measure.unit)];
  const unit = / \S+$/.exec(to)?.[0] ?? '';
  return `${unit !== '' && from.endsWith(unit) ? from.slice(0, -unit.length) : from} to ${to}`;
}

export function differenceText(measure: ComparedMeasure): string {
  const interval = intervalText(measure);
  return interval === ''
    ? byText(measure)
    : `${byText(measure)}; 95 % confidence interval ${interval}`;
}

function isNumeric({ before, after }: ComparedMeasure): boolean {
  return [...before, ...after].every((value) => typeof value === 'number');
}

/** 'failed in 2 of 10 runs' */
function checkText({ held, failed, known }: CheckCount): string {
  const all = held + failed + known;
  if (all === 0) return 'no result';
  const count = failed + known;
  const runs = (n: number): string => (all === 1 ? '1 run' : `${String(n)} of ${String(all)} runs`);
  if (count === 0) return `passed in ${runs(all)}`;
  return `${failed === 0 ? 'failed as expected' : 'failed'} in ${runs(count)}`;
}

/** 'passed in 10 of 10 runs → failed in 2 of 10 runs' */
export function checkChangeText({ before, after }: ComparedCheck): string {
  return `${checkText(before)} → ${checkText(after)}`;
}

export function unrepeatableText(count: number): string {
  return `${countText(count, 'run')} differed from an earlier run with the same scenario, seed and build: this is a bug in chaos`;
}

export type Way = 'worse' | 'better' | 'moved';

/** Which way it went, of what moved more than chance and the tolerance; undefined: it did not */
export function wayOf(measure: ComparedMeasure, tolerance: number): Way | undefined {
  const by = measure.difference?.difference ?? 0;
  if (measure.judged !== 'moved' || Math.abs(by) <= toleratedOf(measure, tolerance))
    return undefined;
  const { better } = measure;
  if (better === null || better === 'neither' || !isOrdered(measure)) return 'moved';
  return by > 0 === (better === 'lower') ? 'worse' : 'better';
}

/** One that held everywhere, and fails, needs no statistics: somebody has to look at it. */
export function wayOfCheck({ before, after, judged, difference }: ComparedCheck): Way | undefined {
  const failures = [before, after].map(({ failed, known }) => failed + known);
  const [old = 0, young = 0] = failures;
  if (before.held > 0 && old === 0 && young > 0) return 'worse';
  if (before.held === 0 && old > 0 && young === 0 && after.held > 0) return 'better';
  if (judged !== 'moved') return undefined;
  return (difference?.difference ?? 0) > 0 ? 'worse' : 'better';
}

/** A scenario's figures by what became of them; worse first. */
export interface Sorted {
  readonly checks: readonly { readonly check: ComparedCheck; readonly way: Way }[];
  readonly measures: readonly { readonly measure: ComparedMeasure; readonly way: Way }[];
  /** their means differ, but there are too few runs to rule out chance */
  readonly differing: readonly ComparedMeasure[];
  /** checks that fail more often, but not significantly */
  readonly suspect: readonly ComparedCheck[];
  readonly unmoved: number;
  /** the same in so few runs that this proves nothing */
  readonly equal: number;
  readonly open: number;
  readonly unknown: number;
}

const WORST_FIRST: readonly Way[] = ['worse', 'moved', 'better'];

export function sortFigures(one: ComparedScenario, tolerance: number): Sorted {
  const byWay = <T extends { way: Way }>(all: readonly T[]): readonly T[] =>
    WORST_FIRST.flatMap((way) => all.filter((each) => each.way === way));
  const checks = one.checks.flatMap((check) => {
    const way = wayOfCheck(check);
    return way === undefined ? [] : [{ check, way }];
  });
  const measures = one.measures.flatMap((measure) => {
    const way = wayOf(measure, tolerance);
    return way === undefined ? [] : [{ measure, way }];
  });
  const shown = new Set<unknown>([
    ...checks.map(({ check }) => check),
    ...measures.map(({ measure }) => measure),
  ]);
  const rest = [...one.checks, ...one.measures].filter((figure) => !shown.has(figure));
  const isDifferent = (figure: (typeof rest)[number]): boolean =>
    figure.seedsNeeded !== undefined &&
    ('unit' in figure
      ? Math.abs(figure.difference?.difference ?? 0) > toleratedOf(figure, tolerance)
      : (figure.difference?.difference ?? 0) > 0);
  const count = (judged: readonly string[]): number =>
    rest.filter((figure) => judged.includes(figure.judged) && !isDifferent(figure)).length;
  return {
    checks: byWay(checks),
    measures: byWay(measures),
    differing: one.measures.filter((measure) => !shown.has(measure) && isDifferent(measure)),
    suspect: one.checks.filter((check) => !shown.has(check) && isDifferent(check)),
    unmoved: count(['steady', 'moved']),
    equal: count(['too-few']),
    open: count(['open']),
    unknown: count(['unknown']),
  };
}

/** Whether a scenario has nothing to report. */
export function isQuiet(one: ComparedScenario, sorted: Sorted): boolean {
  const { checks, measures, differing, suspect, unknown } = sorted;
  const lists = [one.unrepeatable, one.missing, checks, measures, differing, suspect];
  const hasNewInputs = (one.inputs?.files.length ?? 0) + (one.inputs?.parameters.length ?? 0) > 0;
  return unknown === 0 && !hasNewInputs && lists.every((list) => list.length === 0);
}

/** 'about 6 seeds are needed on each side' */
export function seedsText(...figures: readonly Figure[]): string {
  const most = Math.max(...figures.map(({ seedsNeeded = 0 }) => seedsNeeded));
  return `about ${String(most)} seeds are needed on each side`;
}

/** '2 regressions, 1 improvement in 14 scenarios' */
export function headlineText(comparison: Comparison): string {
  const { scenarios, onlyBefore, absent = [] } = comparison;
  const isIncomplete =
    absent.length + onlyBefore.length > 0 || scenarios.some(({ missing }) => missing.length > 0);
  if (scenarios.length === 0) {
    return absent.length > 0
      ? 'Nothing can be compared: results are missing'
      : 'These runs have no scenario in common';
  }
  return `${changesText(comparison)}${isIncomplete ? '; some results are missing' : ''}`;
}

function changesText({ scenarios, tolerance }: Comparison): string {
  const sorted = scenarios.map((one) => sortFigures(one, tolerance));
  const ways = sorted.flatMap(({ checks, measures }) =>
    [...checks, ...measures].map(({ way }) => way),
  );
  const counts = WORST_FIRST.flatMap((way) => {
    const count = ways.filter((each) => each === way).length;
    const noun = way === 'moved' && count < ways.length ? 'other change' : CHANGE_NOUNS[way];
    return count === 0 ? [] : [countText(count, noun)];
  });
  const differing = sorted.reduce((sum, one) => sum + one.differing.length + one.suspect.length, 0);
  const all = countText(scenarios.length, 'scenario');
  if (counts.length > 0) return `${listText(counts)} in ${all}`;
  if (differing > 0) return `Results differ in ${all}, but more runs are needed to rule out chance`;
  return scenarios.every(({ repeated, after }) => repeated === after.runs.length)
    ? `The runs are identical in ${all}`
    : `No significant change in ${all}`;
}

const CHANGE_NOUNS: Readonly<Record<Way, string>> = {
  worse: 'regression',
  better: 'improvement',
  moved: 'significant change',
};

/** 'other checks and measures: 21 within the 10 % tolerance, 3 with no significant change' */
export function restText({ unmoved, equal, open, unknown }: Sorted, tolerance: number): string {
  const parts = [
    ...(unmoved > 0 ? [`${String(unmoved)} within the ${percentText(tolerance)} tolerance`] : []),
    ...(equal > 0 ? [`${String(equal)} with too few runs to tell`] : []),
    ...(open > 0 ? [`${String(open)} with no significant change`] : []),
    ...(unknown > 0 ? [`${String(unknown)} with no result before or after`] : []),
  ];
  return parts.length === 0 ? '' : `other checks and measures: ${parts.join(', ')}`;
}

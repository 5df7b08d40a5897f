// Notices that the seeds of a command all gave the same result, which a fixed start of the faults can cause.
import { isUsable } from '../../check/is-usable.ts';
import { formatCount } from '../../../base/text/format.ts';
import { groupBy } from '../../../base/collections/group-by.ts';
import { unique } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { VARIANT_PARAM } from '../../../input/scenario/variants.ts';
import { getUncertainty } from '../format-values.ts';
import { getMeasureStatus } from '../measure-status.ts';
import { getClaims } from '../report-claims.ts';
import type { Report, ReportMeasure, ReportSpan } from '../report.ts';
import { code, group, paragraph, section, TERMINAL, FILES, type Block } from '../document/document.ts';

export interface SeedHint {
  readonly scenario: string;
  readonly text: string;
  /** Lines for the scenario file, each with its position in a comment. */
  readonly lines: readonly string[];
}

/** One number of a run, and the difference from another run that does not count. */
interface Reading {
  readonly value: number;
  readonly tolerance: number;
}

/** The runs with the same parameter values. */
interface SeedGroup {
  readonly first: Pick<Report, 'fixedStarts'> & Pick<Report['run'], 'scenario' | 'file' | 'variant'>;
  readonly seeds: Set<number>;
  /** The results that must be equal. */
  readonly outcomes: string;
  /** The range of each reading so far. */
  readonly ranges: { min: number; max: number; tolerance: number }[];
  /** The times of the fixed starts. */
  readonly starts: string;
  hasSameResult: boolean;
  hasReactionTime: boolean;
}

/** In real time, a fault starts slightly later than planned. */
const START_TOLERANCE_MS = 10;
/** The seed changes the order in which nodes start. That shifts their timers by milliseconds, but not to another phase. */
const TIME_TOLERANCE_MS = 20;
/** Results that differ by more than this share are not the same, even if they are only one sample apart. */
const MAX_TOLERANCE_RATIO = 0.1;
const MAX_LINES = 3;

/** Takes the reports of a batch one at a time, and keeps only the ranges of their results. */
export class SeedHintCollector {
  readonly #groups = new Map<string, SeedGroup>();

  add(report: Report): void {
    const key = JSON.stringify([report.run.scenario, report.run.variant]);
    const group = getOrCreate(this.#groups, key, () => createGroup(report));
    addRun(group, report);
  }

  /** Returns at most one hint for each scenario. */
  listHints(): readonly SeedHint[] {
    const byScenario = groupBy([...this.#groups.values()], ({ first }) => first.scenario);
    return [...byScenario.values()].flatMap((groups) => findSeedHint(groups) ?? []);
  }
}

/**
 * Returns a hint if several seeds gave the same result, and a timer can explain it.
 * @param all the groups of one scenario
 */
function findSeedHint(all: readonly SeedGroup[]): SeedHint | undefined {
  // A sweep that moves the faults already covers the phase of the timer. Variants have their own timelines.
  const unswept = [
    ...groupBy(all, ({ first }) => first.variant.find((each) => each.startsWith(`${VARIANT_PARAM}=`))).values(),
  ]
    .filter((cells) => cells.every(({ starts }) => starts === cells[0]?.starts))
    .flat();
  const same = unswept.filter(
    ({ first, seeds, hasSameResult, hasReactionTime }) =>
      seeds.size > 1 && hasSameResult && hasReactionTime && first.fixedStarts !== undefined,
  );
  const [group] = same;
  if (group === undefined) return undefined;
  const { scenario, file, variant } = group.first;
  const others = same.length > 1 ? ` (and with ${formatCount(same.length - 1, 'other parameter combination')})` : '';
  const values = same.length < all.length ? ` with ${variant.join(', ')}${others}` : '';
  const fixedStarts = same.flatMap(({ first }) => first.fixedStarts ?? []);
  const lines = unique(fixedStarts.map(({ suggestion, line }) => `${suggestion} # ${file}:${line}`));
  const notes = [
    ...(lines.length > MAX_LINES ? [`# and ${formatCount(lines.length - MAX_LINES, 'more step')}`] : []),
    ...(lines.length > 1 ? ["# If two steps must not overlap, start the second one 'after' the first instead."] : []),
  ];
  return {
    scenario,
    text:
      `${group.seeds.size} seeds of ${scenario} gave the same result${values}. The faults start at fixed ` +
      'times, so they may always meet a timer at the same phase. To find out, give them a random start, with a range ' +
      'as long as the period of the timer:',
    lines: [...lines.slice(0, MAX_LINES), ...notes],
  };
}

function createGroup(report: Report): SeedGroup {
  const { run, fixedStarts, faults } = report;
  const steps = new Set(fixedStarts?.map(({ step }) => step));
  const starts = faults.filter(({ step }) => steps.has(step));
  return {
    first: { scenario: run.scenario, file: run.file, variant: run.variant, fixedStarts },
    seeds: new Set(),
    outcomes: describeOutcomes(report),
    ranges: [],
    starts: unique(starts.map(({ startMs }) => Math.floor((startMs ?? 0) / START_TOLERANCE_MS))).join(),
    hasSameResult: true,
    hasReactionTime: true,
  };
}

function addRun(group: SeedGroup, report: Report): void {
  group.seeds.add(report.run.seed);
  group.hasReactionTime &&= hasReactionTime(report);
  group.hasSameResult &&=
    report.verdict.outcome !== 'inconclusive' &&
    isUsable(getClaims(report), 'pass') &&
    describeOutcomes(report) === group.outcomes &&
    listReadings(report).every(({ value, tolerance }, i) => {
      const range = (group.ranges[i] ??= { min: value, max: value, tolerance });
      [range.min, range.max] = [Math.min(range.min, value), Math.max(range.max, value)];
      range.tolerance = Math.max(range.tolerance, tolerance);
      return range.max - range.min <= range.tolerance + 1e-9;
    });
}

/** Describes all results except for the numbers. Runs with equal descriptions have the same list of readings. */
function describeOutcomes({ verdict, checks, measures, reached = [], faults }: Report): string {
  return JSON.stringify([
    verdict.outcome,
    checks.map(({ name, outcome, budget }) => [name, outcome, budget.map(({ observed }) => observed === null)]),
    measures.map((each) => [each.name, getMeasureStatus(each), typeof each.value === 'number' ? 0 : each.value]),
    reached.map(({ outcome }) => outcome),
    faults.map(({ id, startMs }) => [id, startMs === null]),
  ]);
}

function listReadings({ checks, measures, faults }: Report): readonly Reading[] {
  const results = [
    ...measures.map((measure) => ({ value: measure.value, tolerance: getTolerance(measure) })),
    ...checks.flatMap(({ budget }) =>
      budget.map(({ observed, unit, resolution }) => ({
        value: observed,
        tolerance: Math.max(resolution, unit === 'ms' ? TIME_TOLERANCE_MS : 0),
      })),
    ),
  ].filter((reading): reading is Reading => typeof reading.value === 'number');
  return [
    ...results.map(({ value, tolerance }) => ({
      value,
      tolerance: Math.min(tolerance, MAX_TOLERANCE_RATIO * Math.abs(value)),
    })),
    // A step can also start at different times because it follows an action, or a step of random length.
    ...faults.flatMap(({ startMs }) => (startMs === null ? [] : { value: startMs, tolerance: START_TOLERANCE_MS })),
  ];
}

/** A short time may differ by only 1 %, because the table would otherwise show clearly different values. */
function getTolerance(measure: ReportMeasure): number {
  const { value, unit } = measure;
  const limit = unit === 's' ? TIME_TOLERANCE_MS / 1000 : unit === 'ms' ? TIME_TOLERANCE_MS : 0;
  return Math.max(getUncertainty(measure), typeof value === 'number' ? Math.min(limit, value / 100) : 0);
}

/**
 * Returns true if the run measured a time that a timer may have decided. That excludes latencies, times near zero, and
 * times that only repeat the length of a fault or a window.
 */
function hasReactionTime({ checks, measures, faults }: Report): boolean {
  const faultLengths = faults.map(({ startMs, endMs }) => (endMs ?? 0) - (startMs ?? 0));
  const allLengths = [0, ...faultLengths, faultLengths.reduce((sum, length) => sum + length, 0)];
  const isReaction = (ms: number, resolutionMs: number, window: ReportSpan | null): boolean => {
    const windowMs = window === null ? 0 : window.toMs - window.fromMs;
    const isNear = (other: number): boolean => Math.abs(ms - other) <= 2 * Math.max(resolutionMs, 1);
    return !allLengths.some((length) => isNear(length) || isNear(windowMs - length));
  };
  return (
    measures.some((measure) => {
      const { value, unit, answered, span } = measure;
      if (typeof value !== 'number' || answered !== undefined || (unit !== 's' && unit !== 'ms')) return false;
      const scale = unit === 's' ? 1000 : 1;
      return isReaction(value * scale, getUncertainty(measure) * scale, span);
    }) ||
    checks.some(({ budget, window }) =>
      budget.some((use) => use.unit === 'ms' && isReaction(use.observed ?? 0, use.resolution, window)),
    )
  );
}

export function describeSeedHint({ text, lines }: SeedHint): Block {
  return group([
    group([paragraph(`hint: ${text}`, { isWrapped: true }), code(lines.map((line) => `  ${line}`))], TERMINAL),
    section('Hint', [paragraph(text), code(lines, { language: 'yaml' })], FILES),
  ]);
}

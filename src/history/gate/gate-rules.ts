import { formatCount, formatList, formatPercent } from '../../check/format.ts';
import { maxOf, minOf } from '../../collections/lists.ts';
import {
  formatDifferenceWithInterval,
  formatBeforeAfter,
  formatMeanOrCounts,
  formatSeedsNeeded,
} from '../compare/comparison-summary.ts';
import { countCheckRuns } from '../compare/compare-checks.ts';
import { isOrdered, toAbsoluteTolerance } from '../compare/compare-measures.ts';
import type { ComparedCheck, ComparedMeasure } from '../compare/comparison.ts';

/** The reason why one check or measure does not pass `chaos gate`, which compares new runs with a baseline. */
export interface GateObjection {
  /**
   * The kinds are:
   * - worse: a regression
   * - suspect: the result looks worse, or it changed in an unknown direction
   * - imprecise: more runs are needed to rule out a regression
   */
  readonly kind: 'worse' | 'suspect' | 'imprecise';
  readonly why: string;
}

export function findCheckObjection(check: ComparedCheck): GateObjection | undefined {
  const { before, after, judged, difference } = check;
  // Expected failures do not fail the gate.
  if (after.failed === 0) return undefined;
  const failureText = `failed in ${after.failed} of ${formatCount(countCheckRuns(after), 'run')}`;
  if (difference === null) {
    return { kind: 'suspect', why: `${failureText}, and the baseline has no result for it` };
  }
  const baselineRunCount = countCheckRuns(before);
  if (before.held === baselineRunCount) {
    return {
      kind: 'worse',
      why: `${failureText}, but never in the baseline (${formatCount(baselineRunCount, 'run')})`,
    };
  }
  const comparisonText = `${failureText}, and in ${baselineRunCount - before.held} of ${baselineRunCount} in the baseline`;
  const isMoreFrequent = after.held * baselineRunCount < before.held * countCheckRuns(after);
  if (isMoreFrequent && judged === 'moved') return { kind: 'worse', why: comparisonText };
  const why = `${comparisonText}: too few runs to rule out chance; ${formatSeedsNeeded(check)}`;
  if (isMoreFrequent) return { kind: 'suspect', why };
  return judged === 'too-few' && before.held > 0 ? { kind: 'imprecise', why } : undefined;
}

/**
 * A measure passes only if its confidence interval rules out a regression larger than this multiple of the tolerance.
 */
export const MARGIN_IN_TOLERANCES = 2;

export function findMeasureObjection(measure: ComparedMeasure, tolerance: number): GateObjection | undefined {
  const { better, before, after, difference, judged } = measure;
  // A measure without values is reported elsewhere, by `findMissingEvidence`.
  if (better === 'neither' || difference === null) return undefined;
  const newValues = new Set(after.filter((value) => typeof value === 'string' && !before.includes(value)));
  if (newValues.size > 0) {
    const values = formatList([...newValues].map((value) => `'${value}'`));
    return { kind: 'suspect', why: `the baseline never had the value ${values}. ${TEXT_VALUE_HINT}` };
  }
  if (judged === 'steady') return undefined;
  const hasDirection = better !== null && isOrdered(measure);
  const toRegression = (change: number): number => {
    if (!hasDirection) return Math.abs(change);
    return better === 'lower' ? change : -change;
  };
  const allowedChange = toAbsoluteTolerance(measure, tolerance);
  const change = `${formatBeforeAfter(measure)} (${formatDifferenceWithInterval(measure)})`;
  if (toRegression(difference.difference) > allowedChange) {
    if (!hasDirection) {
      const hint = isOrdered(measure) ? DIRECTION_HINT : TEXT_VALUE_HINT;
      return { kind: 'suspect', why: `${change}, and chaos cannot tell whether this is better or worse. ${hint}` };
    }
    if (judged === 'moved') return { kind: 'worse', why: change };
    const why = `${change}: too few runs to rule out chance; ${formatSeedsNeeded(measure)}${describeBaselineSpread(measure)}`;
    return { kind: 'suspect', why };
  }
  const worstCaseRegression = Math.max(toRegression(difference.low), toRegression(difference.high));
  const hasImproved = judged === 'moved' && toRegression(difference.difference) < 0;
  if (hasImproved || worstCaseRegression <= MARGIN_IN_TOLERANCES * allowedChange) return undefined;
  const advice = judged === 'moved' ? 'add seeds' : formatSeedsNeeded(measure);
  const runs = `${before.length} before, ${after.length} now`;
  const margin = formatPercent(MARGIN_IN_TOLERANCES * tolerance);
  const why = `${change}: too few runs (${runs}) to rule out a regression of ${margin} (twice the tolerance); ${advice}`;
  return { kind: 'imprecise', why };
}

/** A baseline that includes the first runs after a change has a mean that no run had, and it needs more seeds. */
function describeBaselineSpread({ before, unit }: ComparedMeasure): string {
  const numbers = before.filter((value) => typeof value === 'number');
  const [low, high] = [minOf(numbers), maxOf(numbers)].map((value) => formatMeanOrCounts([value], unit));
  if (numbers.length === 0 || low === high) return '';
  return `, because the baseline is the mean of ${numbers.length} runs that range from ${low} to ${high}`;
}

const DIRECTION_HINT = "Add 'better: lower', 'higher' or 'neither' to the measure.";
const TEXT_VALUE_HINT = "Add 'better: neither' to the measure if any value is acceptable.";

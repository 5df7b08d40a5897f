import type { RunResult } from '../../check/result.ts';
import { formatDecimal, formatMeasure, formatNs } from '../../../base/text/format.ts';
import { decideLimit } from '../../check/limit.ts';
import { toEstimate } from '../../check/measures/measure-bounds.ts';
import { toMeasurePath } from '../../../experiment/plan/checks/answers.ts';
import type { Plan, PlannedAnswer } from '../../../experiment/plan/plan.ts';
import { evaluate } from '../../../input/scenario/expression/evaluate.ts';
import { DISPLAY_UNITS } from '../../../model/signal/format-signal-value.ts';
import { formatBoundedValue, getRange, isLowerBound } from '../bounded-value.ts';

type AnswerMeasure = RunResult['measures'][number];
type MeasuresByPath = ReadonlyMap<string, AnswerMeasure>;

/**
 * Selects the sentence that summarizes a run, from the templates in the scenario's `answer` section. Returns the first
 * sentence whose condition is true and whose values are all known, or undefined if there is none. Only a run that
 * passed or failed has an answer. The search stops if a condition cannot be evaluated, because a later sentence could
 * then be wrong.
 */
export function selectAnswer(
  { answers = [] }: Pick<Plan, 'answers'>,
  { outcome, measures }: Pick<RunResult, 'outcome' | 'measures'>,
): string | undefined {
  if (outcome !== 'pass' && outcome !== 'fail') return undefined;
  const byPath = new Map(measures.map((measure) => [toMeasurePath(measure.name), withoutPartialPercent(measure)]));
  for (const answer of answers) {
    const applies = evaluateAnswerCondition(answer, byPath);
    if (applies === null) return undefined;
    const text = applies ? renderAnswer(answer, byPath) : undefined;
    if (text !== undefined) return text;
  }
  return undefined;
}

/** A percentage of only part of its window is not a lower bound, so a sentence cannot use it. */
function withoutPartialPercent(measure: AnswerMeasure): AnswerMeasure {
  return measure.form === 'percent' && measure.status === 'partial' ? { ...measure, value: null } : measure;
}

/** Returns null unless the condition has the same result for all values within the bounds of the measures. */
function evaluateAnswerCondition({ when }: PlannedAnswer, measures: MeasuresByPath): boolean | null {
  if (when === null) return true;
  const estimates = new Map([...measures].map(([path, measure]) => [path, toEstimate(measure)]));
  const { outcome } = decideLimit(estimates, (lookUp) => evaluate(when, lookUp));
  return outcome === 'inconclusive' ? null : outcome === 'pass';
}

function renderAnswer({ parts }: PlannedAnswer, measures: MeasuresByPath): string | undefined {
  const texts = parts.map((part) => {
    if (typeof part === 'string') return part;
    const measure = measures.get(part.measure);
    return measure === undefined || measure.value === null ? undefined : formatAnswerValue(measure);
  });
  if (texts.includes(undefined)) return undefined;
  return texts.join('').replaceAll(/\s+/gu, ' ').trim();
}

/**
 * Formats a measure for use in the answer sentence. A count gets no unit, because the sentence already says which items
 * were counted.
 */
function formatAnswerValue(measure: AnswerMeasure): string {
  const { value, unit } = measure;
  const prefix = isLowerBound(measure) ? 'at least ' : '';
  // The value of a latency leaves out the requests that timed out, although they may decide it.
  const caveat =
    prefix === '' && measure.answered !== undefined && measure.bounds?.[1] === null ? ' without the timeouts' : '';
  if (unit === 'ms' && typeof value === 'number') return prefix + formatNs(value * 1e6) + caveat;
  if (measure.form === 'percent' && typeof value === 'number') return formatPercentage(value, measure.resolution ?? 0);
  if (typeof value === 'number' && !isPhysicalUnit(unit)) {
    return prefix + formatDecimal(value, Math.abs(value) >= 100 ? 0 : 2);
  }
  if (typeof value !== 'number') return formatMeasure(measure);
  return prefix + formatBoundedValue({ value, range: getRange(measure) }, unit);
}

/** A percentage of a short window or a slow signal can be very rough. From this error on, the sentence shows it. */
const ROUGH_PERCENTAGE_POINTS = 10;

function formatPercentage(value: number, resolution: number): string {
  const error = resolution >= ROUGH_PERCENTAGE_POINTS ? ` (± ${formatDecimal(resolution, 0)} %)` : '';
  // An availability such as 99.995 % needs its decimals.
  return `${formatDecimal(value, value > 1 && value < 99 ? 1 : 3)} %${error}`;
}

function isPhysicalUnit(unit: string): boolean {
  return unit === 's' || unit.includes('/') || Object.values(DISPLAY_UNITS).some((each) => each?.unit === unit);
}

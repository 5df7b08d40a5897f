import { formatDecimal, formatMeasure } from '../../../base/text/format.ts';
import { maxOf } from '../../../base/collections/lists.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import { describeFailure, type LabFailure } from '../lab/failures.ts';
import type { ReviewTiming } from '../lab/timing.ts';
import type { ScheduledCase } from '../sampling/scheduled-case.ts';
import type { ValueDifference } from '../sampling/judge.ts';
import { getKeyInPhase, type CaseSample, type ReviewedValue } from '../sampling/sample.ts';

/** Any outage takes a moment to end, so a shorter overrun is not mentioned. */
const MIN_OVERRUN_MS = 3000;

/** Outages vary with the moment of the failure, so two significant digits are enough. */
export function formatOutage(ms: number): string {
  return `${formatDecimal(ms / 1000, ms >= 10_000 ? 0 : ms >= 1000 ? 1 : 2)} s`;
}

export function describeResolution({ resolution, unit = '' }: ReviewedValue): string {
  return `resolution of ${formatMeasure({ value: resolution, unit })}`;
}

/** Returns the start of a sentence about a case, such as 'When link core fails silently'. */
export function describeCase({ failure, scenario }: ScheduledCase, phase?: ReviewedValue['phase']): string {
  if (scenario !== undefined) return `In scenario ${scenario.label}`;
  if (failure === undefined) return 'Without any failure';
  return phase === 'recovery' ? `After ${describeFailure(failure, 'recovery')}` : `When ${describeFailure(failure)}`;
}

/**
 * Returns 'for 3 s' or 'until the link recovers'.
 * @param overrunMs how long an outage continues after the failure has ended
 */
export function describeDuration(
  ms: number,
  phase: ReviewedValue['phase'],
  failure: LabFailure | undefined,
  timing: ReviewTiming,
  overrunMs = 0,
): string {
  if (ms !== Infinity) return `for ${formatOutage(ms)}`;
  if (phase === 'recovery') return `even ${formatOutage(timing.recoveryMs)} later`;
  if (failure === undefined) return 'all the time';
  const [first, second] = failure.parts;
  const end = second === undefined ? `the ${first?.element.type} recovers` : 'both recover';
  if (overrunMs === Infinity) return `even after ${end}`;
  return overrunMs < MIN_OVERRUN_MS ? `until ${end}` : `until ${formatOutage(overrunMs)} after ${end}`;
}

/** Returns the longest time for which an outage that lasted through a failure continued without a break. */
export function measureOverrunMs(samples: readonly CaseSample[], of: ReviewedValue, timing: ReviewTiming): number {
  const overruns = samples.map(({ readings, moment }) => {
    if (of.phase !== 'failure' || readings.get(of.key)?.value !== Infinity) return 0;
    const [fromMs, toMs] = readings.get(getKeyInPhase(of, 'recovery'))?.spans?.[0] ?? [Infinity, 0];
    if (fromMs > (moment === undefined ? timing.holdMs : Math.round(moment.forNs / NS_PER_MS))) return 0;
    return toMs - fromMs >= timing.recoveryMs ? Infinity : toMs - fromMs;
  });
  return maxOf([0, ...overruns]);
}

/** @param detail the reason for an event, from one of the samples */
export function describeDifference(
  scheduled: ScheduledCase,
  difference: ValueDifference,
  timing: ReviewTiming,
  detail: string | undefined,
): string {
  const { of, old: before, new: after } = difference;
  const start = `${describeCase(scheduled, of.phase)}, ${of.subject} is`;
  if (of.type === 'measure') {
    const format = (value: number): string => formatMeasure({ value, unit: of.unit ?? '' });
    return `${start} now ${format(after)} instead of ${format(before)}.`;
  }
  const isAllOrNothing = of.phase === 'steady' && Math.min(before, after) === 0 && Math.max(before, after) === Infinity;
  if (of.type === 'event' || isAllOrNothing) {
    const reason = detail === undefined || after < before ? '' : ` (${detail.replace(/\.$/u, '')})`;
    return `${start} ${after > before ? 'now' : 'no longer'} ${of.problem}${reason}.`;
  }
  const [oldText, newText] = (['old', 'new'] as const).map((side) => {
    const overrunMs = measureOverrunMs(scheduled.reviewCase.samples[side], of, timing);
    return describeDuration(difference[side], of.phase, scheduled.failure, timing, overrunMs);
  });
  if (after === 0) return `${start} no longer ${of.problem}. Before, it was ${of.problem} ${oldText}.`;
  if (scheduled.failure?.parts.some(({ element }) => element.names.old === undefined) === true) {
    return `${start} ${of.problem} ${newText}. This failure is new.`;
  }
  if (before === 0) return `${start} now ${of.problem} ${newText}. Before, it was not.`;
  const areBothTimes = Number.isFinite(before) && Number.isFinite(after);
  return `${start} now ${of.problem} ${newText} instead of ${areBothTimes ? formatOutage(before) : oldText}.`;
}

import { isPercentile } from '../../input/scenario/percentile.ts';
import type { Expression } from '../../model/signal/expression.ts';
import type { SourcePosition } from '../../base/errors/chaos-error.ts';
import type { Plan, PlannedCondition, PlannedTrigger, WindowBoundary } from './plan.ts';
import { getSignalPaths } from '../../input/scenario/expression/evaluate.ts';
import { parseWindow, type ParsedWindow } from '../../input/scenario/expression/parse.ts';
import { formatDuration } from '../../input/scenario/quantity-format.ts';
import { splitAt } from '../../input/scenario/expression/operands.ts';
import { formatWindowBoundary } from './describe/format-window-boundary.ts';
import { findTimeLimitProblems } from './checks/time-limits.ts';
import { formatConditions } from './conditions.ts';

/** A construct that is valid, but probably not intended. */
export interface ScenarioPitfall {
  readonly position: SourcePosition;
  readonly message: string;
  readonly hint: string;
}

/**
 * Finds checks, end conditions and triggers that wait for a `ready` condition at the start of a fault. That condition
 * is already true then, so they only test the time before the fault. Also finds time limits that a run may not decide,
 * checks that cannot fail, and measures that include pauses.
 */
export function findPitfalls(plan: Plan): readonly ScenarioPitfall[] {
  const { ready, steps, checks } = plan;
  const readyTerms = new Set(ready.that.flatMap(({ expression }) => splitConjunction(expression)));
  const isTrueAtReady = (expression: Expression): boolean =>
    splitConjunction(expression).every((part) => readyTerms.has(part));
  const areTrueAtReady = (conditions: readonly PlannedCondition[]): boolean =>
    conditions.length > 0 && conditions.every(({ expression }) => isTrueAtReady(expression));
  const faultSteps = new Set(steps.filter(({ act }) => act === undefined).map(({ id }) => id));
  // If an earlier step exists, a time shortly before this fault is a valid test of the recovery from that step.
  const isFaultStart = ({ of, edge, offsetNs }: WindowBoundary): boolean =>
    faultSteps.has(of) && edge === 'start' && (offsetNs === 0 || (offsetNs < 0 && !followsStep(steps, of, offsetNs)));
  const formatReason = (id: string, offsetNs: number): string =>
    followsStep(steps, id, offsetNs)
      ? 'before this fault has any effect, so it is probably true already'
      : "but 'ready' already makes it true at that time";
  /**
   * Returns the fault step at whose start the trigger begins to check its conditions. If that start has a fixed time,
   * the plan stores only an offset from ready.
   */
  const findStepThatArmsTrigger = ({ armed }: PlannedTrigger): string | undefined => {
    if (isFaultStart(armed)) return armed.of;
    if (armed.of !== 'ready') return undefined;
    return steps.find((step) => faultSteps.has(step.id) && !step.starts && step.startNs === armed.offsetNs)?.id;
  };

  const pitfalls: ScenarioPitfall[] = [];
  for (const { position, vacuity } of checks) {
    if (vacuity === undefined) continue;
    const hint = 'the check will be inconclusive; use a stricter limit, or observe more nodes';
    pitfalls.push({ position, message: vacuity, hint });
  }
  for (const check of checks) {
    const { position, text, expression } = check;
    const from = check.form === 'eventually' ? check.of : 'at' in check ? check.at : undefined;
    if (from === undefined || !isFaultStart(from) || !isTrueAtReady(expression)) continue;
    pitfalls.push({
      position,
      message: `'${check.form}' tests ${text} at ${formatWindowBoundary(from, formatDuration)}, ${formatReason(from.of, from.offsetNs)}`,
      hint: `to test recovery from the fault, use back: ${text}, of: ${from.of}.start, within: …`,
    });
  }
  for (const pitfall of findTimeLimitProblems(plan, isTrueAtReady)) pitfalls.push(pitfall);
  for (const [index, { id, position, starts, ends }] of steps.entries()) {
    const isFirstFault = !steps.slice(0, index).some((step) => faultSteps.has(step.id));
    if (isFirstFault && ends?.type === 'condition' && areTrueAtReady(ends.conditions)) {
      pitfalls.push({
        position,
        message: `step '${id}' lasts until ${formatConditions(ends.conditions)}, but 'ready' already makes this true when the step starts`,
        hint: 'give the step a duration, such as for: 10s',
      });
    }
    const armed = starts?.type === 'when' ? findStepThatArmsTrigger(starts) : undefined;
    if (starts?.type === 'when' && armed !== undefined && areTrueAtReady(starts.conditions)) {
      pitfalls.push({
        position,
        message: `step '${id}' waits for ${formatConditions(starts.conditions)} from ${armed}.start, ${formatReason(armed, 0)}`,
        hint: `use after: ${armed}.end, or a condition that only becomes true because of the fault`,
      });
    }
  }
  return [...pitfalls, ...findDilutedMeasures(plan)];
}

/** The window `cut` of a repeated step includes the pauses, which make a share or a percentile look better. */
function findDilutedMeasures({ measures }: Plan): readonly ScenarioPitfall[] {
  return measures.flatMap(({ name, form, position, window: { text, from, to } }) => {
    const [step = ''] = from.of.split('[');
    const spansRepetitions = from.of !== to.of && to.of.startsWith(`${step}[`);
    if (!spansRepetitions || (form !== 'percent' && !isPercentile(form))) return [];
    // A window with only indexed names, such as `cut[1] .. cut[3]`, asks for the pauses.
    if (!listPeriodNames(parseWindow(text)).includes(step)) return [];
    return {
      position,
      message: `the measure '${name}' includes the pauses between the repetitions of step '${step}'`,
      hint: `to leave them out, use during: each step. To include them, write during: '${from.of} .. ${to.of}'`,
    };
  });
}

/** Lists the steps and phases as a window names them. The plan has replaced the name of a series with its repetitions. */
function listPeriodNames(window: ParsedWindow): readonly string[] {
  if (window.type !== 'range' && window.type !== 'single') return [];
  const moments = window.type === 'range' ? [window.from, window.to] : [window.of];
  return moments.flatMap(getSignalPaths).map((path) => path.replace(/\.(?:start|end)$/u, ''));
}

/**
 * Returns whether another step may start before `offsetNs` from the start of this step. File order decides for
 * triggered steps.
 */
function followsStep(steps: Plan['steps'], id: string, offsetNs: number): boolean {
  const index = steps.findIndex((step) => step.id === id);
  const thisStep = steps[index];
  if (thisStep === undefined) return false;
  return steps.some((other, otherIndex) =>
    thisStep.starts === undefined && other.starts === undefined
      ? other !== thisStep && other.startNs < thisStep.startNs + offsetNs
      : otherIndex < index,
  );
}

/** Splits an expression at `and`, and serializes each term without its source positions. */
function splitConjunction(expression: Expression): readonly string[] {
  const omitPosition = (key: string, value: unknown): unknown =>
    ['offset', 'length'].includes(key) ? undefined : value;
  return splitAt('and', expression).map((term) => JSON.stringify(term, omitPosition));
}

import type { StepData, UntilData } from '../../scenario/schema-step.ts';
import type { YamlPath } from '../../scenario/yaml.ts';
import { parseConditionsAt, getConditionStalenessNs, parseWait } from '../conditions.ts';
import type { PlannedEnd, PlannedStart } from '../plan.ts';
import type { SignalPlanContext } from '../plan-context.ts';
import type { PlannedTimePoint } from './timed-step.ts';

/** Parses the point in time at `path`. A bare step name means the end of that step. */
export type TimePointParser = (path: YamlPath, text: string) => PlannedTimePoint | undefined;

const DEFAULT_TRIGGER_TIMEOUT_NS = 120e9;

/** Plans `when: {that, hold, after, at-most}`. */
export function planStartTrigger(
  context: SignalPlanContext,
  path: YamlPath,
  { when }: StepData,
  parseTimePoint: TimePointParser,
): PlannedStart | undefined {
  if (when === undefined) return undefined;
  const sectionPath = [...path, 'when'];
  const conditions = parseConditionsAt(context, [...sectionPath, 'that'], when.that);
  const wait = parseWait(context, sectionPath, when, { atMostNs: DEFAULT_TRIGGER_TIMEOUT_NS });
  const armed =
    when.after === undefined ? 0 : parseTimePoint([...sectionPath, 'after'], when.after);
  if (conditions === undefined || wait === undefined || armed === undefined) return undefined;
  return {
    type: 'when',
    conditions,
    ...wait,
    // No fault acts before ready, so signals cannot be stale without `after`.
    ...(when.after !== undefined && { leftoverNs: getConditionStalenessNs(conditions, context) }),
    armed: typeof armed === 'object' ? armed : { of: 'ready', edge: 'start', offsetNs: armed },
  };
}

/** Plans `until: {that, hold, at-most}`. */
export function planEndCondition(
  context: SignalPlanContext,
  path: YamlPath,
  until: UntilData,
): { readonly lengthNs: number; readonly ends: PlannedEnd } | undefined {
  const sectionPath = [...path, 'until'];
  const conditions = parseConditionsAt(context, [...sectionPath, 'that'], until.that);
  const wait = parseWait(context, sectionPath, until);
  if (conditions === undefined || wait === undefined) return undefined;
  const { holdNs, atMostNs: lengthNs } = wait;
  const leftoverNs = Math.min(getConditionStalenessNs(conditions, context), lengthNs);
  return { lengthNs, ends: { type: 'condition', conditions, holdNs, leftoverNs } };
}

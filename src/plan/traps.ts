import type { Expression } from '../scenario/expression/ast.ts';
import type { SourcePosition } from '../errors.ts';
import type { Plan, PlannedCondition, PlannedWhen, WindowEdge } from './plan.ts';
import { formatQuantity } from '../scenario/quantity-text.ts';
import { windowEdgeText } from './describe/window-edge-text.ts';

/** What is written, means what it says, and is probably not what was meant. */
export interface Trap {
  readonly position: SourcePosition;
  readonly message: string;
  readonly hint: string;
}

/**
 * What `ready` asks for holds when a fault begins. A check, an end or a trigger that waits for the same from that moment
 * on asks about the time before.
 */
export function trapsOf({ ready, steps, checks }: Plan): readonly Trap[] {
  const known = new Set(ready.that.flatMap(({ expression }) => partsOf(expression)));
  const holds = (expression: Expression): boolean =>
    partsOf(expression).every((part) => known.has(part));
  const allHold = (conditions: readonly PlannedCondition[]): boolean =>
    conditions.length > 0 && conditions.every(({ expression }) => holds(expression));
  const faulty = new Set(steps.filter(({ act }) => act === undefined).map(({ id }) => id));
  // After an earlier step, a time before the start of a fault tests the recovery from that earlier step.
  const isStart = ({ of, edge, offsetNs }: WindowEdge): boolean =>
    faulty.has(of) &&
    edge === 'start' &&
    (offsetNs === 0 || (offsetNs < 0 && !followsStep(steps, of, offsetNs)));
  const reason = (id: string, offsetNs: number): string =>
    followsStep(steps, id, offsetNs)
      ? 'before this fault has any effect, so it is probably true already'
      : "but 'ready' already makes it true at that time";
  /** a trigger counts from ready where the plan knows the edge that it is armed by */
  const armedBy = ({ armed }: PlannedWhen): string | undefined => {
    if (isStart(armed)) return armed.of;
    if (armed.of !== 'ready') return undefined;
    return steps.find((step) => {
      return faulty.has(step.id) && !step.starts && step.startNs === armed.offsetNs;
    })?.id;
  };

  const traps: Trap[] = [];
  for (const check of checks) {
    const { position, text, expression } = check;
    const from =
      check.form === 'eventually' ? check.of : check.form === 'that' ? check.at : undefined;
    if (from === undefined || !isStart(from) || !holds(expression)) continue;
    traps.push({
      position,
      message: `'${check.form}' tests ${text} at ${windowEdgeText(from, durationText)}, ${reason(from.of, from.offsetNs)}`,
      hint: `to test recovery from the fault, use back: ${text}, of: ${from.of}.start, within: …`,
    });
  }
  for (const [index, { id, position, starts, ends }] of steps.entries()) {
    const isFirst = !steps.slice(0, index).some((step) => faulty.has(step.id));
    if (isFirst && ends?.type === 'condition' && allHold(ends.conditions)) {
      traps.push({
        position,
        message: `step '${id}' lasts until ${textOf(ends.conditions)}, but 'ready' already makes this true when the step starts`,
        hint: 'give the step a duration, such as for: 10s',
      });
    }
    const armed = starts?.type === 'when' ? armedBy(starts) : undefined;
    if (starts?.type === 'when' && armed !== undefined && allHold(starts.conditions)) {
      traps.push({
        position,
        message: `step '${id}' waits for ${textOf(starts.conditions)} from ${armed}.start, ${reason(armed, 0)}`,
        hint: `use after: ${armed}.end, or a condition that only becomes true because of the fault`,
      });
    }
  }
  return traps;
}

/** Whether another step may start before `offsetNs` from the start of this step. File order decides for triggered steps. */
function followsStep(steps: Plan['steps'], id: string, offsetNs: number): boolean {
  const index = steps.findIndex((step) => step.id === id);
  const own = steps[index];
  if (own === undefined) return false;
  return steps.some((other, at) =>
    own.starts === undefined && other.starts === undefined
      ? other !== own && other.startNs < own.startNs + offsetNs
      : at < index,
  );
}

function durationText(ns: number): string {
  return formatQuantity({ dimension: 'duration', value: ns });
}

function textOf(conditions: readonly PlannedCondition[]): string {
  return conditions.map(({ text }) => text).join(', ');
}

/** What an expression asks for, joined by 'and', each as a text without its places. */
function partsOf(expression: Expression): readonly string[] {
  if (expression.type === 'binary' && expression.operator === 'and') {
    return [...partsOf(expression.left), ...partsOf(expression.right)];
  }
  const places = new Set(['offset', 'length']);
  return [
    JSON.stringify(expression, (key, value: unknown) => (places.has(key) ? undefined : value)),
  ];
}

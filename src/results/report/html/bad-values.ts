import { unique } from '../../../base/collections/lists.ts';
import type { SignalPreference } from '../../../plugins/observe/signal-preference.ts';
import { getSignalDirection } from '../../../experiment/plan/checks/measure-direction.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import type { Expression, SignalValue } from '../../../model/signal/expression.ts';
import type { PageLane } from './page-data.ts';

type LaneValues = Pick<PageLane, 'name' | 'type' | 'steps'>;

/**
 * Returns the values of a lane (a signal's row in the timeline) that mean an outage or another fault. Examples are
 * `false` for `ping.ok` and `true` for `arp.conflict`. The list is empty if no value is known to be bad.
 */
export function findBadValues(lane: LaneValues, plan: Plan): readonly SignalValue[] {
  const preference = getSignalDirection(lane.name, plan);
  if (lane.type === 'boolean') {
    const goodValue = findRequiredValue(lane.name, plan) ?? getPreferredBoolean(preference);
    return goodValue === undefined ? [] : [!goodValue];
  }
  const distinctValues = unique(lane.steps.filter((value, i) => i % 2 === 1 && value !== null));
  if (preference === 'one') {
    // The count should be 1, as with the number of masters. Its initial value is accepted too unless it is 0, because a
    // lab that starts with two masters was designed that way.
    return distinctValues.filter((value) => value !== 1 && (value === 0 || value !== lane.steps[1]));
  }
  // Many counts are totals that only grow, so a higher or lower value is not an outage.
  if (typeof preference === 'string') return [];
  return distinctValues.filter((value) =>
    'good' in preference ? !preference.good.includes(String(value)) : preference.bad.includes(String(value)),
  );
}

function getPreferredBoolean(preference: SignalPreference): boolean | undefined {
  return preference === 'higher' || preference === 'lower' ? preference === 'higher' : undefined;
}

/**
 * Returns the value that the scenario's `ready` conditions and its `always` and `never` checks require of a boolean
 * signal, if they all agree. This overrides the signal's declared preference. For example, with `never: ping.ok`, a
 * working ping is the bad value.
 */
function findRequiredValue(path: string, { ready, checks }: Plan): boolean | undefined {
  const required = new Set([
    ...ready.that.flatMap(({ expression }) => findImpliedValues(path, expression, true)),
    ...checks.flatMap(({ form, expression }) =>
      form === 'always' || form === 'never' ? findImpliedValues(path, expression, form === 'always') : [],
    ),
  ]);
  return required.size === 1 ? required.has(true) : undefined;
}

/** Returns the values that the signal must have for the expression to have the given value. */
function findImpliedValues(path: string, expression: Expression, value: boolean): readonly boolean[] {
  if (expression.type === 'signal') return expression.path === path ? [value] : [];
  if (expression.type === 'not') return findImpliedValues(path, expression.of, !value);
  if (expression.type !== 'binary' || expression.operator !== (value ? 'and' : 'or')) return [];
  return [expression.left, expression.right].flatMap((side) => findImpliedValues(path, side, value));
}

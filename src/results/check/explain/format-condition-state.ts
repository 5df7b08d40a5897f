import { formatSignalValue } from '../../../model/signal/format-signal-value.ts';
import type { ConditionState } from '../../../model/events/step-events.ts';

/**
 * Formats an unmet condition with the values of its signals, for example 'gw.masters == 1 is false (gw.masters = 2)'.
 */
export function formatConditionState(condition: ConditionState): string {
  const reasons = condition.because === undefined ? '' : `: ${condition.because.join('; ')}`;
  const negatedSignal = Object.keys(condition.signals).find((path) => condition.text === `not ${path}`);
  if (negatedSignal !== undefined) {
    return `${negatedSignal} is ${condition.value === null ? 'unknown' : String(condition.value === false)}${reasons}`;
  }
  // A condition that is a single signal already states that signal's value.
  const signals = Object.entries(condition.signals)
    .filter(([path]) => path !== condition.text)
    .map(([path, value]) => `${path} = ${condition.shown?.[path] ?? formatSignalValue(value, undefined)}`);
  const state = condition.value === null ? 'unknown' : String(condition.value);
  const values = signals.length === 0 ? '' : ` (${signals.join(', ')})`;
  return `${condition.text} is ${state}${values}${reasons}`;
}

/** Formats the conditions that are not true. Returns '' if there is none. */
export function formatUnmetConditions(conditions: readonly ConditionState[]): string {
  const unmet = conditions.filter(({ value }) => value !== true);
  return unmet.map(formatConditionState).join('; ');
}

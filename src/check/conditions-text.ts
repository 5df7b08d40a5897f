import type { ConditionState } from '../record/events.ts';
import { signalText } from '../scenario/signal-text.ts';

/** 'gw.masters == 1 is false (gw.masters = 2)': a condition that does not hold, with what it reads */
export function conditionText(condition: ConditionState): string {
  const why = condition.because === undefined ? '' : `: ${condition.because.join('; ')}`;
  const negated = Object.keys(condition.signals).find((path) => condition.text === `not ${path}`);
  if (negated !== undefined) {
    return `${negated} is ${condition.value === null ? 'unknown' : String(condition.value === false)}${why}`;
  }
  // A condition that is a single signal already states that signal's value.
  const signals = Object.entries(condition.signals)
    .filter(([path]) => path !== condition.text)
    .map(([path, value]) => `${path} = ${condition.shown?.[path] ?? signalText(value, undefined)}`);
  const state = condition.value === null ? 'unknown' : String(condition.value);
  const what = signals.length === 0 ? '' : ` (${signals.join(', ')})`;
  return `${condition.text} is ${state}${what}${why}`;
}

import type { Cause } from '../result.ts';

/** One change that removes each cause. The messages of the other causes have their own advice. */
const ADVICE: Partial<Record<Cause['type'], string>> = {
  'setup-failed': 'Correct that command or setting in the lab',
  'manual-change': 'Run again without a shell, a command or a pause',
  'missing-records': 'Run the scenario again, and keep its logs unchanged',
  'clock-set': 'Run the scenario again',
  'ended-at-once': "Use a condition that the fault changes, or add 'hold'",
  'wrong-duration': 'Make the step longer, or lower --jobs',
  'not-undone': "Fix the 'undo' command, or the state that it needs",
};

/** Appends the cause's own advice to its text, or else the advice for its type. */
export function withAdvice({ type, text, advice = ADVICE[type] }: Cause): Cause {
  return { type, text: advice === undefined ? text : `${text.replace(/[.]$/u, '')}. ${advice}` };
}

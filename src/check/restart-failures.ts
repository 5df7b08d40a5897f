import type { RunFile } from '../events/run-file.ts';
import type { RunEvent } from '../events/events.ts';
import type { CheckResult } from './result.ts';
import type { RunTimes } from './run-times.ts';

/** Is the lab there after the run, as it was before? */
export function labOutlivesRun({ driver }: RunFile): boolean {
  return driver === 'attach';
}

/**
 * What faults have ended (a daemon, a program, a node) is started again when they end. That it does not come up is what a
 * scenario with such faults asks about, whether it has a check that sees it or not: a failed check, named `stopped programs restart`.
 * Where all of it runs there is no such check.
 */
export function evaluateRestarts(events: readonly RunEvent[], times: RunTimes): CheckResult | null {
  const failures = events.filter((event) => event.type === 'not-back');
  const [first] = failures;
  if (first === undefined) return null;
  const span = { fromNs: first.t, toNs: Math.max(first.t, times.endNs) };
  return {
    name: 'stopped programs restart',
    formerly: ['runs again'],
    form: 'settled',
    outcome: 'fail',
    expected: 'at the end: everything that a fault stopped is running again',
    observed: failures.flatMap(({ what }) => what).join('; '),
    margin: null,
    notes: [],
    known: null,
    window: span,
    violations: [span],
    unknownNs: 0,
    budget: [],
    signals: [],
  };
}

import type { RunFile } from '../../events/run-file.ts';
import type { RunEvent } from '../../events/events.ts';
import type { CheckResult } from '../result.ts';
import type { RunTimes } from '../log/run-times.ts';
import { BUILT_IN_CHECKS } from '../../plan/checks/built-in-checks.ts';

/** Returns whether the lab still exists after the run, which is the case if chaos attached to an existing lab. */
export function labOutlivesRun({ driver, plan }: RunFile): boolean {
  return driver === 'attach' && plan.topology.attached?.deploy === undefined;
}

/**
 * Evaluates the built-in check `stopped programs restart`. Daemons, programs and nodes that a fault stopped are started
 * again when the fault ends. If one does not come up, the run fails even if no other check notices. Returns null if
 * everything restarted.
 */
export function evaluateRestarts(events: readonly RunEvent[], times: RunTimes): CheckResult | null {
  const failures = events.filter((event) => event.type === 'not-back');
  const [first] = failures;
  if (first === undefined) return null;
  const span = { fromNs: first.t, toNs: Math.max(first.t, times.endNs) };
  return {
    ...BUILT_IN_CHECKS.restarts,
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

import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import type { CheckResult } from '../result.ts';
import type { RunTimes } from '../log/run-times.ts';
import { BUILT_IN_CHECKS } from '../../../experiment/plan/checks/built-in-checks.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { findExitCause } from '../evaluators/exit-causes.ts';

/** A restart has worked once the program has run this long. Docker's restart policies use the same time. */
const STABLE_AFTER_NS = 10e9;
/** It has also worked if the program still ran when another step started, at least this much later. */
const MIN_UPTIME_NS = 1e9;

/** Returns whether the lab still exists after the run, which is the case if chaos attached to an existing lab. */
export function labOutlivesRun({ driver, plan }: RunFile): boolean {
  return driver === 'attach' && plan.topology.attached?.deploy === undefined;
}

/**
 * Evaluates the built-in check `stopped programs restart`. Daemons, programs and nodes that a fault stopped are started
 * again when the fault ends. If one does not come up, the run fails even if no other check notices. Returns null if
 * everything restarted.
 */
export function evaluateRestarts(
  { steps }: Pick<Plan, 'steps'>,
  events: readonly RunEvent[],
  times: RunTimes,
): CheckResult | null {
  const failures = selectEvents(events, 'not-back').filter((event) => !isLaterCrash(event, steps, events, times));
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

/** Returns whether the restart worked, and the program ended later in a way that the check `no crashes` evaluates. */
function isLaterCrash(
  { t, restart }: Extract<RunEvent, { type: 'not-back' }>,
  steps: Plan['steps'],
  events: readonly RunEvent[],
  times: RunTimes,
): boolean {
  if (restart === undefined) return false;
  const restartNs = t - restart.sinceRestartMs * 1e6;
  const later = events.filter((event) => event.t >= restartNs && 'node' in event && event.node === restart.node);
  const exits = later
    .filter((event) => event.type === 'program-exited')
    .filter(({ program, role }) => program === restart.program && role !== 'child');
  const [first, last] = [exits[0], exits.at(-1)];
  if (first === undefined || last === undefined || findExitCause(last, steps, events) !== undefined) return false;
  const ranAgain = later.some(
    (event) => event.type === 'service-started' && event.service === restart.program && event.t > last.t,
  );
  const ranUntilNextStep = [...times.steps.values()].some(
    ({ startNs }) => restartNs + MIN_UPTIME_NS <= startNs && startNs <= first.t,
  );
  return !ranAgain && (ranUntilNextStep || first.t - restartNs >= STABLE_AFTER_NS);
}

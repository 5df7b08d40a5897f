import { maxOf, unique } from '../collections/lists.ts';
import type { RunEvent } from '../events/events.ts';
import type { RunFile } from '../events/run-file.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import { getStalenessNs, describeRunEnd, type CheckContext } from './check-context.ts';
import type { RunTimes } from './run-times.ts';
import type { CheckResult } from './result.ts';
import { explainNotReady } from './windows.ts';
import { formatNs, formatList } from './format.ts';
import { formatConditionState } from './format-condition-state.ts';
import { BUILT_IN_CHECKS } from '../plan/built-in-checks.ts';

/**
 * Evaluates the built-in check `settled`: the conditions that must be true at the end of the run. An unmet condition
 * fails the check. If the run ended early, the check is inconclusive.
 */
export function evaluateSettled(run: RunFile, events: readonly RunEvent[], context: CheckContext): CheckResult | null {
  const { times } = context;
  const { settled, recovery } = run.plan;
  if (settled.length === 0) return null;
  const base = {
    ...BUILT_IN_CHECKS.settled,
    form: 'settled',
    expected: `at the end: ${formatList(settled.map((condition) => condition.text))}`,
    margin: null,
    known: null,
    unknownNs: 0,
    budget: [],
    signals: unique(settled.flatMap((condition) => getSignalPaths(condition.expression))),
  } as const;
  const settledEvent = events.findLast((event) => event.type === 'settled');
  if (settledEvent === undefined) {
    return {
      ...base,
      outcome: 'inconclusive',
      observed: 'not known',
      notes: [times.ready ? `${describeRunEnd(times)} before this check was evaluated` : explainNotReady(times)],
      window: null,
      violations: [],
    };
  }
  const window = { fromNs: settledEvent.t, toNs: settledEvent.t };
  if (settledEvent.holds) {
    const afterNs = Math.min(settledEvent.t - getLastFaultEndNs(times), getKeptFaultObservedNs(run, events, times));
    const neededNs = maxOf(settled.map((condition) => getStalenessNs(condition.expression, context)));
    const isStale = afterNs < neededNs;
    const note = `evaluated only ${formatNs(afterNs)} after the last fault, but its signals lag by up to ${formatNs(neededNs)}: make 'recovery' longer`;
    return {
      ...base,
      outcome: isStale ? 'inconclusive' : 'pass',
      observed: describeSteadyState(times),
      notes: isStale ? [note] : [],
      window,
      violations: [],
    };
  }
  const unmet = settledEvent.conditions.filter((condition) => condition.value !== true);
  const isUnknown = unmet.every((condition) => condition.value === null);
  const fromNs = times.recoveryFromNs ?? settledEvent.t;
  const notes =
    recovery.type === 'until' && times.recoveredSinceNs === null
      ? [`the lab did not recover within ${formatNs(recovery.atMostNs)}`]
      : [];
  return {
    ...base,
    outcome: isUnknown ? 'inconclusive' : 'fail',
    observed: unmet.map(formatConditionState).join('; '),
    notes,
    window,
    violations: isUnknown ? [] : [{ fromNs, toNs: settledEvent.t }],
  };
}

function getLastFaultEndNs({ steps }: RunTimes): number {
  const ends = [...steps.values()].flatMap(({ active, endNs }) =>
    // A fault with `keep` outlasts its step.
    active.map(({ toNs }) => Math.min(toNs, endNs ?? Infinity)),
  );
  return maxOf(ends);
}

/**
 * Returns for how long the newest fault with `keep` was observed, or Infinity if there is none. The wait for the last
 * probe results does not count, because packets sent during it are not evaluated.
 */
function getKeptFaultObservedNs({ plan }: RunFile, events: readonly RunEvent[], { steps }: RunTimes): number {
  const keptPeriods = plan.steps.filter(({ keep }) => keep).flatMap(({ id }) => steps.get(id)?.active ?? []);
  const observationEnd = events.findLast((event) => event.type === 'phase' && event.phase === 'settled');
  if (keptPeriods.length === 0 || observationEnd === undefined) return Infinity;
  return observationEnd.t - maxOf(keptPeriods.map(({ fromNs }) => fromNs));
}

function describeSteadyState({ recoveredSinceNs, recoveryFromNs }: RunTimes): string {
  if (recoveredSinceNs === null || recoveryFromNs === null) return 'all conditions are true';
  const afterNs = Math.max(0, recoveredSinceNs - recoveryFromNs);
  return `steady state restored ${formatNs(afterNs)} after the last step`;
}

import { findPauseTimeNs } from '../plan/pause-time.ts';
import type {
  Plan,
  PlannedCheck,
  PlannedStep,
  PlannedWindow,
  WindowBoundary,
} from '../plan/plan.ts';
import type { HostEvent } from '../events/events.ts';
import type { RunFile } from '../events/run-file.ts';
import type { CheckResult, MeasureResult } from './result.ts';
import { formatList } from './format.ts';

/** The shells, commands and pauses with which a user intervened in a run. */
export interface ManualChanges {
  /** Why the run cannot pass. Undefined if no check can have been affected. */
  readonly reason: string | undefined;
  /** Whether a shell or command ran in the lab. */
  readonly isTouched: boolean;
  readonly earlyPause: EarlyPause | undefined;
}

export function findManualChanges(run: RunFile, host: readonly HostEvent[]): ManualChanges {
  const isPaused = host.some(({ type }) => type === 'paused');
  const earlyPause = isPaused ? findEarlyPause(run) : undefined;
  const touched = host.flatMap((event) => (event.type === 'touched' ? [event.node] : []));
  if (touched.length > 0) {
    const nodes = [...new Set(touched)].filter((node) => node !== '');
    const reason = `the lab was changed manually: a shell or command ran in ${nodes.length === 0 ? 'the lab' : formatList(nodes)}`;
    return { reason, isTouched: true, earlyPause };
  }
  const effect = isPaused ? describePauseEffect(run, earlyPause) : undefined;
  return { reason: effect && `the run was paused, ${effect}`, isTouched: false, earlyPause };
}

/**
 * Marks checks as inconclusive if a manual command or a pause may have decided them. No check passes after a command,
 * or after a pause between steps, but a failure stays. A pause before the first step affects only the checks whose
 * window it changed.
 */
export function withManualChanges(
  checks: readonly CheckResult[],
  { reason, isTouched, earlyPause: pause }: ManualChanges,
): readonly CheckResult[] {
  if (reason === undefined) return checks;
  const moved = new Set(pause && findMovedChecks(pause));
  const affectsAll = pause === undefined || isTouched;
  return checks.map((check) => {
    const isMoved = moved.has(check.name) && check.outcome !== 'inconclusive';
    if (!isMoved && !(affectsAll && check.outcome === 'pass')) return check;
    const note = isMoved ? "the pause changed this check's window" : reason;
    return { ...check, outcome: 'inconclusive', margin: null, notes: [note] };
  });
}

/** Removes the value of each measure whose window was changed by a pause before the first step. */
export function withoutMovedMeasures(
  measures: readonly MeasureResult[],
  { earlyPause }: ManualChanges,
): readonly MeasureResult[] {
  const moved = new Set(earlyPause && findMovedMeasures(earlyPause));
  const notes = ["the pause changed this measure's window"];
  return measures.map((measure) =>
    moved.has(measure.name) ? { ...measure, value: null, status: 'unknown', notes } : measure,
  );
}

function findMovedChecks(pause: EarlyPause): readonly string[] {
  return pause.plan.checks.filter((check) => !keepsMeaning(check, pause)).map(({ name }) => name);
}

function findMovedMeasures(pause: EarlyPause): readonly string[] {
  return pause.plan.measures
    .filter(({ window }) => !keepsWindow(window, pause))
    .map(({ name }) => name);
}

/** Returns undefined for a pause after the first step has started, or at an unknown time. */
function findEarlyPause({ plan, pauseAt }: RunFile): EarlyPause | undefined {
  const pauseNs = findPauseTimeNs(plan.steps, pauseAt ?? '');
  if (pauseNs === undefined || plan.steps.some(({ startNs }) => startNs < pauseNs))
    return undefined;
  return { plan, pauseNs };
}

function describePauseEffect(
  { plan, pauseAt }: RunFile,
  pause: EarlyPause | undefined,
): string | undefined {
  if (pause === undefined) {
    return findPauseTimeNs(plan.steps, pauseAt ?? '') === undefined
      ? 'and the time of the pause is unknown'
      : 'which changed the timing after the first step had started';
  }
  const [check] = findMovedChecks(pause);
  if (check !== undefined) return `which changed the window of the check "${check}"`;
  const [measure] = findMovedMeasures(pause);
  if (measure !== undefined) return `which changed the window of the measure "${measure}"`;
  const exit = (plan.allowedExits ?? []).find(
    ({ during }) => during !== undefined && !keepsWindow(during, pause),
  );
  return exit && `which changed the window in which ${exit.program} may exit`;
}

/** A pause before the first step. */
interface EarlyPause {
  readonly plan: Plan;
  readonly pauseNs: number;
}

function keepsMeaning(check: PlannedCheck, pause: EarlyPause): boolean {
  switch (check.form) {
    case 'always':
    case 'never':
      return keepsWindow(check.during, pause);
    case 'back':
    case 'eventually':
      return keepsPosition(check.of, pause, check.withinNs + check.holdNs);
    case 'that':
      return keepsPosition(check.at, pause);
    default:
      return check satisfies never;
  }
}

function keepsWindow({ from, to }: PlannedWindow, pause: EarlyPause): boolean {
  return keepsPosition(from, pause) && keepsPosition(to, pause);
}

/**
 * A pause delays the steps, but not times that count from ready. So such a time must lie before the pause, and a time
 * that counts from a step must lie after it.
 * @param lengthNs The length of the check's window from this boundary.
 */
function keepsPosition(
  { of, edge, offsetNs }: WindowBoundary,
  { plan, pauseNs }: EarlyPause,
  lengthNs = 0,
): boolean {
  if (of === 'ready' || (edge === 'start' && (of === 'run' || of === 'baseline'))) {
    return offsetNs + lengthNs <= pauseNs;
  }
  // An `act:` step may end right after its start.
  const getEarliestNs = (step: PlannedStep): number =>
    edge === 'start' || step.act !== undefined ? step.startNs : step.endNs;
  const step = plan.steps.find(({ id }) => id === of);
  let earliestNs =
    step === undefined ? Math.max(...plan.steps.map(getEarliestNs)) : getEarliestNs(step);
  if (of === 'baseline') earliestNs = Math.min(...plan.steps.map(({ startNs }) => startNs));
  return earliestNs + offsetNs >= pauseNs;
}

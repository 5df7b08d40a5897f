import type { PlannedStep } from '../../../experiment/plan/plan.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { StepBoundaryEvent } from '../../../model/events/step-events.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { formatNs } from '../../../base/text/format.ts';
import type { StepProblem } from '../result.ts';

/**
 * How much a fault's actual duration may differ from the plan: a fraction of the planned duration, plus an allowance
 * for a thread that wakes up late.
 */
const DURATION_TOLERANCE = { ratio: 0.1, ns: 20e6 };

/** A delay relative to the schedule. */
export interface ScheduleDelay {
  readonly ms: number;
  readonly text: string;
  /** Whether the lab's own load caused the delay, rather than another load on the machine. */
  readonly isCausedByLab?: boolean;
  readonly isClockJump?: boolean;
}

/** Returns the largest delay of any step start or end ('edge' events) that has a fixed time in the plan. */
export function findMostDelayedBoundary(run: RunFile, events: readonly RunEvent[]): ScheduleDelay | undefined {
  const steps = new Map(run.plan.steps.map((step) => [step.id, step]));
  let worst: StepBoundaryEvent | undefined;
  for (const event of selectEvents(events, 'edge')) {
    if (!hasFixedTime(steps.get(event.step), event.edge)) continue;
    if (worst === undefined || getDelayNs(event) > getDelayNs(worst)) worst = event;
  }
  if (worst === undefined || getDelayNs(worst) <= 0) return undefined;
  const verb = worst.edge === 'start' || worst.edge === 'on' ? 'started' : 'ended';
  const text = `step '${worst.step}' ${verb} ${formatNs(getDelayNs(worst))} late`;
  return { ms: getDelayNs(worst) / 1e6, text };
}

function getDelayNs({ scheduled, from }: StepBoundaryEvent): number {
  return from - scheduled;
}

/**
 * Returns whether a step's start or end has a planned time. One that is triggered by a condition has none, so it cannot
 * be late.
 */
function hasFixedTime(step: PlannedStep | undefined, edge: StepBoundaryEvent['edge']): boolean {
  if (step === undefined || step.starts !== undefined) return false;
  if (edge === 'start' || edge === 'on') return true;
  if (edge === 'off' && step.keep) return false;
  return edge !== 'row' && step.ends === undefined && step.guard === undefined;
}

interface StepActiveTime {
  /** The event that began the current active period, or null while the faults are cleared. */
  activation: StepBoundaryEvent | null;
  plannedNs: number;
  actualNs: number;
}

/** Reports the steps whose faults were active for longer or shorter than the timeline specifies. */
export function findWrongDurations(events: readonly RunEvent[]): readonly StepProblem[] {
  const steps = new Map<string, StepActiveTime>();
  for (const event of selectEvents(events, 'edge')) {
    const step = steps.getOrInsertComputed(event.step, () => ({ activation: null, plannedNs: 0, actualNs: 0 }));
    if (event.edge === 'on') step.activation ??= event;
    if (event.edge !== 'off' || step.activation === null) continue;
    step.plannedNs += event.scheduled - step.activation.scheduled;
    step.actualNs += event.from - step.activation.from;
    step.activation = null;
  }
  return [...steps].flatMap(([id, { plannedNs, actualNs }]) => {
    const errorNs = Math.abs(actualNs - plannedNs);
    if (errorNs <= plannedNs * DURATION_TOLERANCE.ratio + DURATION_TOLERANCE.ns) return [];
    const text = `step '${id}' was active for ${formatNs(actualNs)} instead of ${formatNs(plannedNs)}`;
    return [{ type: 'wrong-duration', step: id, text }];
  });
}

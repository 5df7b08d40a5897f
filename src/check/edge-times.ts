import type { PlannedStep } from '../plan/plan.ts';
import type { RunEvent } from '../record/events.ts';
import type { StepEdge } from '../record/step-events.ts';
import type { RunFile } from '../record/run-file.ts';
import { textOfNs } from './words.ts';

/** A share of the time that was asked for, and what a thread that is woken late costs. */
const LENGTH_OFF = { share: 0.1, ns: 20e6 };

/** Something that came after its time. */
export interface Lateness {
  readonly ms: number;
  readonly text: string;
  /** the lab took the machine's time, and nobody else */
  readonly byLab?: boolean;
}

/** The edge that came last after its moment, of those that the plan has put in time. */
export function latestEdge(run: RunFile, events: readonly RunEvent[]): Lateness | undefined {
  const steps = new Map(run.plan.steps.map((step) => [step.id, step]));
  let worst: StepEdge | undefined;
  for (const event of events) {
    if (event.type !== 'edge' || !isPlanned(steps.get(event.step), event.edge)) continue;
    if (worst === undefined || lateNs(event) > lateNs(worst)) worst = event;
  }
  if (worst === undefined || lateNs(worst) <= 0) return undefined;
  const what = worst.edge === 'start' || worst.edge === 'on' ? 'started' : 'ended';
  const text = `step '${worst.step}' ${what} ${textOfNs(lateNs(worst))} late`;
  return { ms: lateNs(worst) / 1e6, text };
}

function lateNs({ scheduled, from }: StepEdge): number {
  return from - scheduled;
}

/** A moment that a signal has named is known only after it. */
function isPlanned(step: PlannedStep | undefined, edge: StepEdge['edge']): boolean {
  if (step === undefined || step.starts !== undefined) return false;
  if (edge === 'start' || edge === 'on') return true;
  return edge !== 'row' && step.ends === undefined && step.guard === undefined;
}

interface InForce {
  on: StepEdge | null;
  askedNs: number;
  realNs: number;
}

/** Steps whose faults were in force for another time than the timeline asked for. */
export function wrongLengths(events: readonly RunEvent[]): readonly string[] {
  const steps = new Map<string, InForce>();
  for (const event of events) {
    if (event.type !== 'edge') continue;
    const step = steps.get(event.step) ?? { on: null, askedNs: 0, realNs: 0 };
    steps.set(event.step, step);
    if (event.edge === 'on') step.on ??= event;
    if (event.edge !== 'off' || step.on === null) continue;
    step.askedNs += event.scheduled - step.on.scheduled;
    step.realNs += event.from - step.on.from;
    step.on = null;
  }
  return [...steps].flatMap(([id, { askedNs, realNs }]) => {
    const off = Math.abs(realNs - askedNs);
    if (off <= askedNs * LENGTH_OFF.share + LENGTH_OFF.ns) return [];
    return [`step '${id}' was active for ${textOfNs(realNs)} instead of ${textOfNs(askedNs)}`];
  });
}

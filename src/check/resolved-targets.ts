import type { PlannedStep } from '../plan/plan.ts';
import type { RunEvent, TargetResolvedEvent } from '../events/events.ts';
import type { RunFile } from '../events/run-file.ts';

/**
 * Returns the run with the actual fault targets in its plan. Some faults select their target at run time from a signal,
 * such as the current leader. These faults have `live` set in the plan.
 */
export function withResolvedTargets(run: RunFile, events: readonly RunEvent[]): RunFile {
  const targets = new Map<string, TargetResolvedEvent>();
  for (const event of events) {
    if (event.type === 'target') targets.set(`${event.step} ${event.fault}`, event);
  }
  if (targets.size === 0) return run;
  const steps = run.plan.steps.map((step) => resolveStepTargets(step, targets));
  return { ...run, plan: { ...run.plan, steps } };
}

function resolveStepTargets(step: PlannedStep, targets: ReadonlyMap<string, TargetResolvedEvent>): PlannedStep {
  const faults = step.faults.map((fault, index) => {
    const found = targets.get(`${step.id} ${index}`);
    if (found === undefined || fault.live === undefined) return fault;
    const { directions, endpoints, nodes } = found;
    return { ...fault, target: { directions, endpoints, ...(nodes && { nodes }) } };
  });
  return { ...step, faults };
}

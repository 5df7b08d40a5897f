import type { PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { describeAction, describeFault } from '../../../experiment/plan/describe/describe-fault.ts';
import type { PlannedStep } from '../../../experiment/plan/plan.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import type { TargetResolvedEvent } from '../../../model/events/step-events.ts';

/**
 * Returns the run with the actual fault targets in its plan. Some faults select their target at run time from a signal,
 * such as the current leader. These faults have `roles` set in the plan.
 */
export function withResolvedTargets(run: RunFile, events: readonly RunEvent[]): RunFile {
  const targets = new Map<string, TargetResolvedEvent>();
  for (const event of selectEvents(events, 'target')) {
    targets.set(`${event.step} ${event.fault}`, event);
  }
  if (targets.size === 0) return run;
  const steps = run.plan.steps.map((step) => resolveStepTargets(step, targets, run.plan.topology));
  return { ...run, plan: { ...run.plan, steps } };
}

function resolveStepTargets(
  step: PlannedStep,
  targets: ReadonlyMap<string, TargetResolvedEvent>,
  topology: Topology,
): PlannedStep {
  const [node] = targets.get(`${step.id} 0`)?.names ?? [];
  if (step.act !== undefined && node !== undefined) {
    const act = { ...step.act, node };
    return { ...step, act, describe: describeAction(act) };
  }
  const faults = step.faults.map((fault, index): PlannedFault => {
    const found = targets.get(`${step.id} ${index}`);
    if (found === undefined || fault.roles === undefined) return fault;
    const { directions, endpoints, nodes, names: selected, params = fault.params } = found;
    const roles = { ...fault.roles, selected };
    return { ...fault, params, target: { directions, endpoints, ...(nodes && { nodes }) }, roles };
  });
  if (faults.every(({ roles }) => roles === undefined)) return { ...step, faults };
  const describeEach = faults.map((fault) => describeFault(fault, topology, faultKinds));
  return { ...step, faults, describe: describeEach.join('; '), ...(step.describeEach && { describeEach }) };
}

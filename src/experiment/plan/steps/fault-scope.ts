import { unique } from '../../../base/collections/lists.ts';
import { getPossibleTargets, type FaultTarget } from '../../../plugins/fault/planned-fault.ts';
import type { PlannedStep } from '../plan.ts';

/** Returns everything that the faults of one kind may affect. */
export function listTargetsOfKind(steps: readonly Pick<PlannedStep, 'faults'>[], kind: string): readonly FaultTarget[] {
  return steps.flatMap(({ faults }) => faults.filter((fault) => fault.kind === kind).flatMap(getPossibleTargets));
}

export function listStoppedNodes(steps: readonly Pick<PlannedStep, 'faults'>[]): readonly string[] {
  return unique(listTargetsOfKind(steps, 'node-stop').flatMap(({ nodes = [] }) => nodes));
}

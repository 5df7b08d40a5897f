import { getPossibleTargets } from '../../fault/planned-fault.ts';
import type { PlanContext } from '../plan-context.ts';
import type { PlannedStep } from '../plan.ts';

/** Reports each node fault whose parameters do not suit one of its possible target nodes. */
export function validateTargetNodes({ topology, kinds, problems }: PlanContext, steps: readonly PlannedStep[]): void {
  for (const step of steps) {
    for (const fault of step.faults) {
      const kind = kinds.faults[fault.kind];
      if (kind?.scope !== 'node' || kind.validateNode === undefined) continue;
      const names = new Set(getPossibleTargets(fault).flatMap(({ nodes = [] }) => nodes));
      const reason = topology.nodes
        .filter(({ name }) => names.has(name))
        .map((node) => kind.validateNode?.(fault.params, node))
        .find((each) => each !== undefined);
      if (reason !== undefined) problems.addAt(step.position, `step '${step.id}' (${kind.name}): ${reason}`);
    }
  }
}

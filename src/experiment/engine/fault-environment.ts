import { getPossibleTargets } from '../../plugins/fault/planned-fault.ts';
import { faultKinds } from '../../plugins/fault/registry.ts';
import { unique } from '../../base/collections/lists.ts';
import { listStoppedNodes, listTargetsOfKind } from '../plan/steps/fault-scope.ts';
import type { FaultScope, LabContext } from '../../lab/drivers/lab.ts';
import type { PlannedStep } from '../plan/plan.ts';

export function getFaultScope(steps: readonly PlannedStep[]): FaultScope {
  const directions = listTargetsOfKind(steps, 'carrier-loss').flatMap((target) => target.directions);
  return {
    carrierLinks: unique(directions.map(({ link }) => link)),
    stoppedNodes: listStoppedNodes(steps),
    hasStorm: listTargetsOfKind(steps, 'storm').length > 0,
  };
}

/** Returns the lab options that give daemons the environment variables that the planned faults need. */
export function getFaultEnvironment(steps: readonly PlannedStep[]): Required<Pick<LabContext, 'extraEnvironment'>> {
  const faults = steps.flatMap((step) => step.faults);
  return {
    extraEnvironment(node, service) {
      const nodeFaults = faults.filter((fault) =>
        getPossibleTargets(fault).some(({ nodes = [] }) => nodes.includes(node)),
      );
      const environments = nodeFaults.map(({ kind: name, params }) => {
        const kind = faultKinds[name];
        return kind?.scope === 'node' ? kind.getServiceEnvironment?.(params, service) : undefined;
      });
      return Object.assign({}, ...environments) as Readonly<Record<string, string>>;
    },
  };
}

import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { Topology } from '../../model/topology/topology.ts';
import type { WatchKind } from '../../plugins/observe/observer.ts';
import { validateKernelNodes } from '../../plugins/observe/vendor-nodes.ts';
import { allKinds } from './kinds.ts';
import type { Plan, PlannedObserver, PlannedProbe } from './plan.ts';
import { findAttachedStepProblems } from './steps/validate-attached.ts';
import { getTargetLab } from './target/resolve-roles.ts';

/**
 * Checks a plan against the lab that was deployed for it. Only the running lab shows that a node of kind `linux` has a
 * VM, or that a link is not a plain veth pair.
 * @throws ChaosError 'lab-failed'
 */
export function checkDeployedLab(
  plan: Pick<Plan, 'topology' | 'observers' | 'probes' | 'steps' | 'groups'>,
  running: Topology,
): void {
  // The running lab lists only the nodes that are containers.
  const nodes = plan.topology.nodes.map((node) => running.nodes.find(({ name }) => name === node.name) ?? node);
  const topology = { ...running, nodes };
  const checkWatch = (
    { id, params }: PlannedObserver | PlannedProbe,
    kind: WatchKind<unknown> | undefined,
    role: 'observer' | 'probe',
  ): readonly string[] => {
    if (kind === undefined) return [];
    const rejection = validateKernelNodes(kind, params, topology, role);
    if (rejection !== undefined) return [`${role} '${id}': ${rejection.message}; ${rejection.hint ?? ''}`];
    const hasSameSignals = kind.signals(id, params, topology).length === kind.signals(id, params, plan.topology).length;
    return hasSameSignals
      ? []
      : [`${role} '${id}': the running lab has other routers than its file shows; list the nodes to observe`];
  };
  const lab = { ...getTargetLab({ topology, groups: plan.groups }), kinds: allKinds };
  const problems = [
    ...plan.observers.flatMap((each) => checkWatch(each, allKinds.observers[each.kind], 'observer')),
    ...plan.probes.flatMap((each) => checkWatch(each, allKinds.probes[each.kind], 'probe')),
    ...plan.steps.flatMap((step) => findAttachedStepProblems(lab, step)).map(({ message }) => message),
  ];
  if (problems.length > 0) throw new ChaosError('lab-failed', problems.join('\n'));
}

import { sumBy, unique } from '../../../base/collections/lists.ts';
import { getPossibleTargets, type FaultTarget, type PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import type { HuntLimits } from '../../../experiment/plan/plan-hunt.ts';
import type { Plan, PlannedStep } from '../../../experiment/plan/plan.ts';
import { getTargetLab, isNamedBySignal, listPossibleFaults } from '../../../experiment/plan/target/resolve-roles.ts';
import type { HuntedLab } from '../hunted-lab.ts';
import { getScheduleEndMs, getStepEndMs, getStepId, type Schedule } from '../schedule.ts';

/** Returns whether a schedule respects the `hunt` block. The plan gives the real targets of its faults. */
export function isWithinLimits(schedule: Schedule, plan: Plan, limits: HuntLimits, lab: HuntedLab): boolean {
  if (getScheduleEndMs(schedule) > limits.longestScheduleMs) return false;
  if (schedule.steps.some(({ forMs }) => forMs > limits.longestFaultMs)) return false;
  const planned = new Map(plan.steps.map((step): [string, PlannedStep] => [step.id, step]));
  const steps = schedule.steps.map((step, index) => ({
    fromMs: step.atMs,
    toMs: getStepEndMs(step),
    fault: planned.get(getStepId(index))!.faults[0]!,
    failureCount: Array.isArray(step.fault.settings['node']) ? step.fault.settings['node'].length : 1,
  }));
  if (!steps.every(({ fault }) => isAllowed(fault, limits, lab))) return false;
  return steps.every(({ fromMs: atMs }) => {
    const active = steps.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);
    const faults = active.map(({ fault }) => fault);
    if (competeForNode(faults)) return false;
    // Without failure domains, each fault is one failure, or one for each node in its list.
    if (limits.failureDomains.length === 0) return sumBy(active, ({ failureCount }) => failureCount) <= limits.atOnce;
    return fitsIntoDomains(faults, limits, lab);
  });
}

/** `admin-down` acts inside a node. If the limits name only links, both of their ends are allowed. */
export function mayChangeInterfaces(node: string, { nodes }: HuntLimits): boolean {
  return nodes.size === 0 || nodes.has(node);
}

function isAllowed(fault: PlannedFault, limits: HuntLimits, lab: HuntedLab): boolean {
  return (
    limits.kinds.has(fault.kind) &&
    getPossibleTargets(fault).every(({ nodes, directions, endpoints }) => {
      if (nodes !== undefined) return nodes.every((node) => limits.nodes.has(node));
      const isInAllowedNode = (end: string): boolean => mayChangeInterfaces(end.slice(0, end.indexOf(':')), limits);
      if (fault.kind === 'admin-down' && !endpoints.every(isInAllowedNode)) return false;
      const links = [...directions.map(({ link }) => link), ...endpoints.map((end) => lab.findLink(end)?.id ?? '')];
      return links.every((link) => limits.links.has(link));
    })
  );
}

/** A fault inside a node cannot be verified while another one has stopped the node, the same daemon or the same interface. */
function competeForNode(faults: readonly PlannedFault[]): boolean {
  const inside = faults.flatMap((fault) => {
    const { service, process } = fault.params as { readonly service?: string; readonly process?: string };
    const nodes = getPossibleTargets(fault).flatMap(({ nodes = [], endpoints }) => [
      ...nodes,
      ...endpoints.map((end) => end.slice(0, end.indexOf(':'))),
    ]);
    return unique(nodes).map((node) => ({ fault, node, service, process }));
  });
  const isWholeNode = ({ kind }: PlannedFault): boolean => kind === 'node-stop' || kind === 'node-pause';
  return inside.some((a) =>
    inside.some(
      (b) =>
        a.fault !== b.fault &&
        a.node === b.node &&
        (isWholeNode(a.fault) ||
          isSameNodeFault(a.fault, b.fault) ||
          (a.service !== undefined && a.service === b.service) ||
          // A process may belong to any service.
          (a.process !== undefined && (a.process === b.process || b.service !== undefined)) ||
          a.fault.target.endpoints.some((end) => b.fault.target.endpoints.includes(end))),
    ),
  );
}

/** A second copy of a command or a configuration would save the changed state, and restore that at its end. */
function isSameNodeFault(a: PlannedFault, b: PlannedFault): boolean {
  return a.kind === b.kind && a.target.endpoints.length === 0 && JSON.stringify(a.params) === JSON.stringify(b.params);
}

/**
 * Returns whether the faults fit into the allowed number of failure domains. A link between two domains counts for
 * either. Any target outside the domains is a failure of its own.
 */
function fitsIntoDomains(faults: readonly PlannedFault[], limits: HuntLimits, lab: HuntedLab): boolean {
  const { atOnce, failureDomains } = limits;
  const findDomains = (target: string, nodes: readonly string[]): readonly string[] => {
    const found = failureDomains.flatMap((domain, index) =>
      nodes.some((node) => domain.has(node)) ? `#${index}` : [],
    );
    return found.length > 0 ? found : [target];
  };
  const findLinkDomains = (name: string): readonly string[] => {
    const { id, a, b } = lab.findLink(name)!;
    return findDomains(`link ${id}`, [a.node, b.node]);
  };
  // A signal names one candidate, so every combination must fit. Any other target by role may be all of its candidates.
  const listTargets = (fault: PlannedFault): readonly FaultTarget[] =>
    isNamedBySignal(fault, faultKinds[fault.kind])
      ? listPossibleFaults(fault, faultKinds[fault.kind], getTargetLab(lab.plan)).map(({ target }) => target)
      : [fault.roles?.possible ?? fault.target];
  const combinations = faults.reduce<readonly (readonly (readonly string[])[])[]>(
    (partial, fault) =>
      listTargets(fault).flatMap(({ nodes, directions, endpoints }) => {
        const links = unique([...directions.map(({ link }) => link), ...endpoints]);
        const needs = nodes?.map((node) => findDomains(node, [node])) ?? links.map(findLinkDomains);
        return partial.map((earlier) => [...earlier, ...needs]);
      }),
    [[]],
  );
  return combinations.every((needs) => canCover(needs, atOnce));
}

/** Returns whether `count` domains are enough to include one of the alternatives of each entry. */
function canCover(needs: readonly (readonly string[])[], count: number): boolean {
  const [first] = needs;
  if (first === undefined) return true;
  const coverWith = (domain: string): boolean =>
    canCover(
      needs.filter((alternatives) => !alternatives.includes(domain)),
      count - 1,
    );
  return count > 0 && first.some(coverWith);
}

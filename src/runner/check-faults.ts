import { ChaosError, type Problem } from '../errors.ts';
import { exists } from '../host/absent.ts';
import type { NeededFile, NodeFaultKind, RunPlace } from '../fault/fault.ts';
import { faultKinds } from '../fault/registry.ts';
import { COMMAND_SERVICE, runsCommand } from '../lab/node-command.ts';
import type { Topology } from '../lab/topology.ts';
import type { Plan, PlannedStep } from '../plan/plan.ts';
import type { NeededByFault } from '../kernel/doctor.ts';
import { nearName } from '../scenario/near-name.ts';
import { boundTexts } from './bound/bound-texts.ts';
import { imageOfNode } from '../service/added-packages.ts';

interface NodeFault {
  readonly step: PlannedStep;
  readonly kind: NodeFaultKind<unknown>;
  readonly params: unknown;
  readonly nodes: readonly string[];
}

function nodeFaultsOf(plan: Plan): readonly NodeFault[] {
  return plan.steps.flatMap((step) =>
    step.faults.flatMap(({ kind: name, params, target }): NodeFault[] => {
      const kind = faultKinds[name];
      if (kind?.acts !== 'node') return [];
      return [{ step, kind, params, nodes: target.nodes ?? [] }];
    }),
  );
}

/**
 * Faults that name daemons name such as their nodes run, known by what their images start.
 * @throws ChaosError 'invalid' with every place
 */
export function checkFaultServices(plan: Plan): void {
  const problems = nodeFaultsOf(plan).flatMap(({ step, kind, params, nodes }): Problem[] =>
    nodes.flatMap((name) => {
      const known = servicesOf(name, plan.topology);
      const missing = (kind.services?.(params) ?? [])
        .map((each) => [each].flat())
        .filter((choices) => !choices.some((each) => known.includes(each)));
      return missing.map((choices): Problem => {
        const service = choices.join("' or '");
        const near = nearName(service, known);
        return {
          position: step.position,
          message: `step '${step.id}' (${kind.name}): node '${name}' has no service '${service}'`,
          expected: known.length === 0 ? 'a node that runs daemons' : `one of ${known.join(', ')}`,
          ...(near !== undefined && { near }),
        };
      });
    }),
  );
  if (problems.length === 0) return;
  const n = problems.length === 1 ? '1 problem' : `${String(problems.length)} problems`;
  throw new ChaosError('invalid', `${n} in ${plan.file}`, { problems });
}

/** What a node's image starts, given the files that the lab binds into it; of a lab that runs already what it runs. */
export function servicesOf(name: string, topology: Topology): readonly string[] {
  const running = topology.attached?.nodes.find((each) => each.name === name);
  if (running !== undefined) return running.programs;
  const node = topology.nodes.find((each) => each.name === name);
  // what the lab file says, or an image of other people
  const hasCommand = node !== undefined && runsCommand(node);
  if (hasCommand && node.foreign !== undefined) return [COMMAND_SERVICE];
  const image = node && imageOfNode(node);
  if (node === undefined || image === undefined) return [];
  const links = topology.links.filter(({ a, b }) => a.node === name || b.node === name);
  const start = image.start(node, links, boundTexts(node));
  const started = start.services.filter((service) => !service.ifPresent).map((each) => each.name);
  // ours are started where the command is not in the image that stands in for another
  return hasCommand ? [COMMAND_SERVICE, ...started] : started;
}

/** Why faults of the plan cannot be had on this kernel with this clock. */
export function refusedFaults(plan: Plan, where: RunPlace): readonly string[] {
  return nodeFaultsOf(plan).flatMap(({ step, kind, params }) => {
    const reason = kind.refuseWhere?.(params, where);
    return reason === undefined ? [] : [`step '${step.id}': ${kind.name} ${reason}`];
  });
}

/**
 * What the faults use of this machine, and whether they can be had on this kernel with this clock.
 * @throws ChaosError 'cannot-run-here' with every reason
 */
export function checkFaultNeeds(plan: Plan, where?: RunPlace): void {
  const faults = nodeFaultsOf(plan);
  const missing = faults.flatMap(({ step, kind }) =>
    (kind.needs?.() ?? [])
      .filter((file) => isOfThisMachine(file, where) && !exists(file.path))
      .map((file) => ({ ...file, why: `step '${step.id}': ${kind.name} needs ${file.path}` })),
  );
  const refused = where === undefined ? [] : refusedFaults(plan, where);
  const reasons = [...new Set([...missing.map(({ why }) => why), ...refused])];
  if (reasons.length === 0) return;
  const packages = [...new Set(missing.map((file) => file.package))];
  throw new ChaosError('cannot-run-here', reasons.join('; '), {
    ...(packages.length > 0 && {
      hint: `apt-get install --no-install-recommends ${packages.join(' ')}`,
    }),
  });
}

/** Does a run look for it among the files of the machine? */
function isOfThisMachine(file: NeededFile, where: RunPlace | undefined): boolean {
  if (where === undefined) return false;
  return where.kernel === 'host' && (file.inNode !== true || where.driver === 'attach');
}

/** Every file that a kind of fault may use on this machine: for `chaos doctor`. */
export function filesOfFaults(): readonly NeededByFault[] {
  return Object.values(faultKinds).flatMap((kind) => {
    if (kind.acts !== 'node') return [];
    return (kind.needs?.() ?? [])
      .filter(({ inNode }) => inNode !== true)
      .map((file) => ({ ...file, fault: kind.name }));
  });
}

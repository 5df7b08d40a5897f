import { unique } from '../../base/collections/lists.ts';
import { ChaosError, type Problem } from '../../base/errors/chaos-error.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import type { RequiredFile, NodeFaultKind, FaultRunTarget } from '../../plugins/fault/fault.ts';
import { getPossibleTargets } from '../../plugins/fault/planned-fault.ts';
import { faultKinds } from '../../plugins/fault/registry.ts';
import { COMMAND_SERVICE, runsCommand } from '../../lab/drivers/node-command.ts';
import type { Topology } from '../../model/topology/topology.ts';
import type { Plan, PlannedStep } from '../../experiment/plan/plan.ts';
import { isNamedBySignal } from '../../experiment/plan/target/resolve-roles.ts';
import type { FaultProgram } from '../../experiment/kernel/host/doctor.ts';
import { suggestName } from '../../base/text/suggest-name.ts';
import { createBoundFileReader } from './bound/bound-files.ts';
import { getNodeImageDefinition } from '../../model/service/added-daemons.ts';
import { getStartPlan } from '../../model/service/start-plan.ts';
import { listDiskPaths } from '../../model/service/disks.ts';
import { formatCount } from '../../base/text/format.ts';

/** A fault that acts on nodes, with its step, its parameters and the names of its target nodes. */
interface NodeFaultInStep {
  readonly step: PlannedStep;
  readonly kind: NodeFaultKind<unknown>;
  readonly params: unknown;
  readonly nodes: readonly string[];
}

function listNodeFaults(plan: Plan): readonly NodeFaultInStep[] {
  return plan.steps.flatMap((step) =>
    step.faults.flatMap((fault): NodeFaultInStep[] => {
      const { kind: name, params, target, roles } = fault;
      const kind = faultKinds[name];
      if (kind?.scope !== 'node') return [];
      // A signal may never name some of its candidates, such as a witness that runs other daemons.
      const { nodes = [] } = isNamedBySignal(fault, kind) ? target : (roles?.possible ?? target);
      return [{ step, kind, params, nodes }];
    }),
  );
}

/**
 * Checks the daemon names in node faults. The image of each target node must start that daemon.
 * @throws ChaosError 'invalid' with all problems and their positions
 */
export function checkFaultServices(plan: Plan): void {
  // The programs of real images are unknown until they run.
  if (plan.topology.attached?.deploy !== undefined) return;
  const problems = listNodeFaults(plan).flatMap(({ step, kind, params, nodes }): Problem[] =>
    nodes.flatMap((name) => {
      const services = listNodeServices(name, plan.topology);
      const missing = (kind.getRequiredServices?.(params) ?? [])
        .map((item) => [item].flat())
        // A fault that accepts `cmd` finds its daemon by itself, so an `exec` line may start it too.
        .filter((names) => {
          const running = names.includes(COMMAND_SERVICE) ? listNodeServices(name, plan.topology, true) : services;
          return !names.some((item) => running.includes(item));
        });
      return missing.map((alternatives): Problem => {
        const service = alternatives.filter((item, index) => index === 0 || item !== COMMAND_SERVICE).join("' or '");
        const suggestion = suggestName(service, services);
        return {
          position: step.position,
          message: `step '${step.id}' (${kind.name}): node '${name}' has no service '${service}'`,
          expected: services.length === 0 ? 'a node that runs daemons' : `one of ${services.join(', ')}`,
          ...(suggestion === undefined ? suggestProcessTarget(kind, name, service) : { near: suggestion }),
        };
      });
    }),
  );
  if (problems.length === 0) return;
  throw new ChaosError('invalid', `${formatCount(problems.length, 'problem')} in ${plan.file}`, { problems });
}

/** chaos does not manage a program that an `exec` line or a script starts, so only its process name selects it. */
function suggestProcessTarget(
  { name, programKeys }: NodeFaultKind<unknown>,
  node: string,
  program: string,
): Pick<Problem, 'hint'> {
  if (programKeys === undefined) return {};
  const fix =
    name === 'restart'
      ? `use kill: { node: ${node}, process: ${program}, signal: TERM } in a step with 'for'. It starts the program again when the step ends`
      : `replace 'service' with process: ${program}`;
  return { hint: `if an 'exec' line or a script starts ${program}, ${fix}` };
}

/**
 * Checks that the parameters of each node fault suit all its possible target nodes.
 * @throws ChaosError 'invalid' with all problems and their positions
 */
export function checkFaultNodes({ steps, topology, file }: Plan): void {
  const problems = steps.flatMap((step) =>
    step.faults.flatMap((fault): Problem[] => {
      const kind = faultKinds[fault.kind];
      if (kind?.scope !== 'node' || kind.validateNode === undefined) return [];
      const names = new Set(getPossibleTargets(fault).flatMap(({ nodes = [] }) => nodes));
      const reason = topology.nodes
        .filter(({ name }) => names.has(name))
        .map((node) => kind.validateNode?.(fault.params, node, listDiskPaths(node)))
        .find((each) => each !== undefined);
      if (reason === undefined) return [];
      return [{ position: step.position, message: `step '${step.id}' (${kind.name}): ${reason}` }];
    }),
  );
  if (problems.length === 0) return;
  throw new ChaosError('invalid', `${formatCount(problems.length, 'problem')} in ${file}`, { problems });
}

/**
 * Returns the names of the services that a node's image starts, which can depend on the mounted configuration files.
 * For an existing lab, returns the running programs.
 * @param ignoresExec includes the image's daemons that an `exec` line starts instead
 */
export function listNodeServices(name: string, topology: Topology, ignoresExec = false): readonly string[] {
  const attachedNode = topology.attached?.nodes.find((item) => item.name === name);
  if (attachedNode !== undefined) return attachedNode.programs;
  const node = topology.nodes.find((item) => item.name === name);
  // The command comes from the lab file or from a third-party image.
  const hasCommand = node !== undefined && runsCommand(node);
  if (hasCommand && node.foreign !== undefined) return [COMMAND_SERVICE];
  const image = node && getNodeImageDefinition(node);
  if (node === undefined || image === undefined) return [];
  const links = topology.links.filter(({ a, b }) => a.node === name || b.node === name);
  const start = getStartPlan(image, ignoresExec ? { ...node, exec: [] } : node, links, createBoundFileReader(node));
  const started = start.services.filter((service) => !service.isOptional).map((item) => item.name);
  // If the built-in image does not contain the command, the image's own services start instead, so both are listed.
  return hasCommand ? [COMMAND_SERVICE, ...started] : started;
}

/** Returns the reasons why faults of the plan are not supported with this kernel and clock. */
export function findUnsupportedFaults(plan: Plan, runTarget: FaultRunTarget): readonly string[] {
  return listNodeFaults(plan).flatMap(({ step, kind, params }) => {
    const reason = kind.checkSupport?.(params, runTarget);
    return reason === undefined ? [] : [`step '${step.id}': ${kind.name} ${reason}`];
  });
}

/**
 * Checks that the host has the files that the faults need, and that the kernel and clock support the faults.
 * @throws ChaosError 'cannot-run-here' with all reasons
 */
export function checkFaultRequirements(plan: Plan, runTarget?: FaultRunTarget): void {
  const faults = listNodeFaults(plan);
  const missing = faults.flatMap(({ step, kind }) =>
    (kind.getRequiredFiles?.() ?? [])
      .filter((file) => isNeededOnHost(file, runTarget) && !exists(file.path))
      .map((file) => ({ ...file, reason: `step '${step.id}': ${kind.name} needs ${file.path}` })),
  );
  const unsupported = runTarget === undefined ? [] : findUnsupportedFaults(plan, runTarget);
  const reasons = unique([...missing.map(({ reason }) => reason), ...unsupported]);
  if (reasons.length === 0) return;
  const packages = unique(missing.map((file) => file.package));
  const hint = packages.length > 0 ? `apt-get install --no-install-recommends ${packages.join(' ')}` : undefined;
  throw new ChaosError('cannot-run-here', reasons.join('; '), { hint });
}

/** Returns true if the run takes this file from the host instead of an image. */
function isNeededOnHost(file: RequiredFile, runTarget: FaultRunTarget | undefined): boolean {
  if (runTarget === undefined) return false;
  return runTarget.kernel === 'host' && (file.inNode !== true || runTarget.driver === 'attach');
}

/** Lists every host file that a fault kind may use, for `chaos doctor`. */
export function listFaultRequirements(): readonly FaultProgram[] {
  return Object.values(faultKinds).flatMap((kind) => {
    if (kind.scope !== 'node') return [];
    return (kind.getRequiredFiles?.() ?? [])
      .filter(({ inNode }) => inNode !== true)
      .map((file) => ({ ...file, fault: kind.name }));
  });
}

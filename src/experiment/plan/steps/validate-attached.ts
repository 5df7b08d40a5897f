import { formatFaultName } from '../../../plugins/fault/fault-name.ts';
import type { FaultKind } from '../../../plugins/fault/fault.ts';
import type { NodeStopParams } from '../../../plugins/fault/node-stop/node-stop.ts';
import type { PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { endpointName, type AttachedLab, type Topology } from '../../../model/topology/topology.ts';
import { hasQdiscImpairment } from '../../../model/desired-state/compose.ts';
import type { DesiredEffect } from '../../../model/desired-state/desired-effect.ts';
import type { PlannedStep } from '../plan.ts';
import type { PlanContext } from '../plan-context.ts';
import { listPossibleFaults } from '../target/resolve-roles.ts';
import { findVendorProblems } from './vendor-faults.ts';

/** The driver, kernel and clock of every run on an existing lab. */
const ATTACHED_ENVIRONMENT = { driver: 'attach', kernel: 'host', clock: 'real' } as const;

/** Reports each step with a fault that existing labs in general, or this lab in particular, cannot support. */
export function validateAttachedSteps(context: PlanContext, steps: readonly PlannedStep[]): void {
  for (const step of steps) {
    for (const { message, reason } of findAttachedStepProblems(context, step))
      context.problems.addAt(step.position, message, { reason });
  }
}

export function findAttachedStepProblems(
  context: Pick<PlanContext, 'topology' | 'kinds' | 'groups'>,
  step: PlannedStep,
): readonly { readonly message: string; readonly reason: string }[] {
  const { topology, kinds } = context;
  const { attached } = topology;
  if (attached === undefined) return [];
  const reasons = step.faults.flatMap((fault, index) => {
    const kind = kinds.faults[fault.kind];
    if (kind === undefined) return [];
    const faultReasons = listPossibleFaults(fault, kind, context).flatMap((possible) =>
      findUnsupportedReasons(kind, possible, formatFaultName(step, index), topology, attached),
    );
    return faultReasons.map((item) => `${fault.kind} ${item}`);
  });
  return [...new Set(reasons)].map((reason) => ({
    message: `step '${step.id}': in lab '${attached.lab}', ${reason}`,
    reason,
  }));
}

function findUnsupportedReasons(
  kind: FaultKind<unknown>,
  fault: PlannedFault,
  name: string,
  topology: Topology,
  attached: AttachedLab,
): readonly string[] {
  const vendorProblems = findVendorProblems(kind, fault.target, topology);
  if (vendorProblems.length > 0) return vendorProblems;
  const { nodes = [], endpoints, directions } = fault.target;
  const kindReason = kind.scope === 'node' ? (kind.checkSupport?.(fault.params, ATTACHED_ENVIRONMENT) ?? null) : null;
  const missingNodes = [...nodes, ...endpoints.map((end) => end.split(':')[0])]
    .filter((node) => !attached.nodes.some((item) => item.name === node))
    .map((node) => `cannot be applied to '${String(node)}', which is not a container`);
  const desiredEffects = directions.flatMap(
    (direction) => kind.getDesiredEffects?.(fault.params, direction, name) ?? [],
  );
  return [
    ...(kindReason === null ? [] : [kindReason]),
    ...missingNodes,
    ...(kind.scope === 'node' && fault.kind !== 'exec' ? findHostNetworkProblems(nodes, attached) : []),
    ...(fault.kind === 'node-stop' ? nodes.flatMap((node) => findStopProblems(node, fault, topology, attached)) : []),
    ...desiredEffects.flatMap(
      (desired) =>
        findEffectProblem(desired, desiredEffects, attached) ?? findLinkLimitation(desired, topology, attached) ?? [],
    ),
  ];
}

/** The links of an existing lab connect the nodes directly, which rules out some effects. */
function findEffectProblem(
  desired: DesiredEffect,
  all: readonly DesiredEffect[],
  { limits }: AttachedLab,
): string | undefined {
  if (desired.kind === 'join') return 'is not supported: chaos cannot join the links of an existing lab';
  if (desired.kind === 'carrier' && all.filter(({ link }) => link === desired.link).length === 1) {
    return `cannot affect only one end, because the ends of a veth pair share their carrier (use link: ${desired.link})`;
  }
  if (desired.kind !== 'send') return undefined;
  if (desired.mostAmplified === null)
    return 'is not supported: chaos cannot inject packets into the links of an existing lab';
  const exit = limits.find(({ bars }) => bars === 'all');
  return exit && `could leave the lab at ${exit.end}: ${exit.why}`;
}

function findStopProblems(
  node: string,
  { params }: PlannedFault,
  topology: Topology,
  attached: AttachedLab,
): readonly string[] {
  const { stopProblem } = attached.nodes.find(({ name }) => name === node) ?? {};
  const peers = topology.links
    .flatMap(({ a, b }) => (a.node === node ? b : b.node === node ? a : []))
    .map(endpointName);
  const vm = attached.limits.find(({ end, bars }) => bars === 'carrier' && peers.includes(end));
  // A lab that the run deploys has no configuration that somebody could miss.
  const mayLoseConfiguration =
    attached.deploy === undefined &&
    (params as NodeStopParams).unsaved === undefined &&
    topology.nodes.some(({ name, vendor }) => name === node && vendor !== undefined);
  return [
    ...(stopProblem === undefined ? [] : [`cannot stop '${node}': ${stopProblem} (use node-pause instead)`]),
    ...(vm === undefined ? [] : [`cannot stop '${node}': ${vm.why} (use node-pause instead)`]),
    ...(mayLoseConfiguration
      ? [
          `would lose any unsaved configuration of the vendor node '${node}' (run containerlab save, and add 'unsaved: lose')`,
        ]
      : []),
  ];
}

/** Node faults find their processes by the network namespace, which such a node shares with the whole machine. */
function findHostNetworkProblems(nodes: readonly string[], attached: AttachedLab): readonly string[] {
  return attached.nodes
    .filter(({ name, hasHostNetwork }) => hasHostNetwork === true && nodes.includes(name))
    .map(
      ({ name }) =>
        `could affect the machine's own programs, because '${name}' has network-mode: host (use exec instead)`,
    );
}

function findLinkLimitation(desired: DesiredEffect, topology: Topology, attached: AttachedLab): string | undefined {
  const link = topology.links.find(({ id }) => id === desired.link);
  if (link === undefined) return undefined;
  const end = endpointName(desired.direction === 'a>b' ? link.a : link.b);
  const needsQueue = desired.kind === 'impair' && hasQdiscImpairment(desired.impairment);
  const barred = ['all', ...(needsQueue ? ['queue'] : []), desired.kind];
  const limit = attached.limits.find((item) => item.end === end && barred.includes(item.bars));
  if (limit === undefined) return undefined;
  return limit.bars === 'queue'
    ? `needs a qdisc on ${end} (link ${link.id}): ${limit.why}`
    : `cannot be applied to link ${link.id}: ${limit.why}`;
}

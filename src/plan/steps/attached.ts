import { faultName } from '../../fault/fault-name.ts';
import type { FaultKind } from '../../fault/fault.ts';
import { targetsOf, type PlannedFault } from '../../fault/planned-fault.ts';
import { endpointName, type AttachedLab, type Topology } from '../../lab/topology.ts';
import { asksForNetem } from '../../want/compose.ts';
import type { WireWant } from '../../want/want.ts';
import type { PlannedStep } from '../plan.ts';
import type { PlanContext } from '../plan-context.ts';

/** Why a want of a wire cannot be had where both ends of a link are the nodes' own. */
const BARRED: Readonly<Partial<Record<WireWant['kind'], string>>> = {
  carrier:
    'is not supported: chaos cannot remove the carrier from outside a node, because this link connects two nodes directly (use admin-down instead)',
  send: 'is not supported: chaos cannot inject packets into the links of an existing lab',
  join: 'is not supported: chaos cannot join the links of an existing lab',
};

/** Where a run on a lab that runs already happens. */
const PLACE = { driver: 'attach', kernel: 'host', clock: 'real' } as const;

/** Refuse what cannot be had of a lab that runs already, and where this one does not allow it; by name, with why. */
export function refuseInAttached(
  { topology, kinds, problems }: PlanContext,
  steps: readonly PlannedStep[],
): void {
  const { attached } = topology;
  if (attached === undefined) return;
  for (const step of steps) {
    const reasons = step.faults.flatMap((fault, index) => {
      const kind = kinds.faults[fault.kind];
      if (kind === undefined) return [];
      const why = refusals(kind, fault, faultName(step, index), { topology, attached });
      return why.map((each) => `${fault.kind} ${each}`);
    });
    for (const reason of new Set(reasons)) {
      problems.addAt(step.position, `step '${step.id}': in lab '${attached.lab}', ${reason}`);
    }
  }
}

function refusals(
  kind: FaultKind<unknown>,
  fault: PlannedFault,
  name: string,
  lab: { readonly topology: Topology; readonly attached: AttachedLab },
): readonly string[] {
  const targets = targetsOf(fault);
  const own = kind.acts === 'node' ? (kind.refuseWhere?.(fault.params, PLACE) ?? null) : null;
  const gone = targets
    .flatMap(({ nodes = [], endpoints }) => [
      ...nodes,
      ...endpoints.map((end) => end.split(':')[0]),
    ])
    .filter((node) => !lab.attached.nodes.some((each) => each.name === node))
    .map((node) => `cannot be applied to '${String(node)}', which is not a container`);
  const directions = targets.flatMap((target) => target.directions);
  const wants = directions.flatMap((at) => kind.wants?.(fault.params, at, name) ?? []);
  return [
    ...(own === null ? [] : [own]),
    ...gone,
    ...wants.flatMap((want) => BARRED[want.kind] ?? limitOf(want, lab) ?? []),
  ];
}

function limitOf(
  want: WireWant,
  { topology, attached }: { readonly topology: Topology; readonly attached: AttachedLab },
): string | undefined {
  const link = topology.links.find(({ id }) => id === want.link);
  if (link === undefined) return undefined;
  const end = endpointName(want.direction === 'a>b' ? link.a : link.b);
  const needsQueue = want.kind === 'impair' && asksForNetem(want.impairment);
  const limit = attached.limits.find(
    (each) => each.end === end && (each.bars === 'all' || needsQueue),
  );
  if (limit === undefined) return undefined;
  return limit.bars === 'queue'
    ? `needs a qdisc on ${end} (link ${link.id}): ${limit.why}`
    : `cannot be applied to link ${link.id}: ${limit.why}`;
}

import type { RunTimes } from '../../../check/run-times.ts';
import type { FaultTarget } from '../../../fault/planned-fault.ts';
import { faultKinds } from '../../../fault/registry.ts';
import { endpointName, type Topology } from '../../../lab/topology.ts';
import type { DiagramSignalState } from '../../../observe/diagram-signals.ts';
import type { Plan } from '../../../plan/plan.ts';
import type { RunEvent } from '../../../events/events.ts';
import { toFaultLabel } from './fault-label.ts';
import type { PageOverlayTarget, PageOverlay, PageSteps } from './network-data.ts';

/** Builds overlays that mark the targets of faults while they are active. */
export function buildFaultOverlays(
  plan: Plan,
  events: readonly RunEvent[],
  times: RunTimes,
  internStates: (as: Readonly<Record<string, DiagramSignalState>>) => number,
): readonly PageOverlay[] {
  const selected = collectSelectedTargets(events);
  const traces = new Set(
    events.flatMap((event) =>
      event.type === 'edge' && event.edge === 'row' ? [`${event.step}#${String(event.fault)}`] : [],
    ),
  );
  const endpointsByName = new Map(
    plan.topology.links.flatMap(({ a, b }) => [a, b].map((end) => [endpointName(end), end])),
  );
  return plan.steps.flatMap(({ id, faults, describe, describeEach }) => {
    const active = times.steps.get(id)?.active ?? [];
    if (active.length === 0) return [];
    const steps: PageSteps = active.flatMap(({ fromNs, toNs }) => [
      fromNs / 1e6,
      true,
      toNs / 1e6,
      null,
    ]);
    return faults.flatMap(({ kind: name, params, target }, fault): readonly PageOverlay[] => {
      const kind = Object.hasOwn(faultKinds, name) ? faultKinds[name] : undefined;
      if (kind === undefined) return [];
      const about = describeEach?.[fault] ?? describe;
      const key = `${id}#${String(fault)}`;
      const { say, look } = toFaultLabel(kind, params, about);
      // The values of a trace are averages over all its rows.
      const as = internStates({ true: { say: traces.has(key) ? `${say} on average` : say, look } });
      const targets = toOverlayTargets(selected.get(key) ?? target, endpointsByName);
      return targets.map((at) => ({ at, by: id, as, steps, about }));
    });
  });
}

/** Returns the targets that were selected during the run, by signals or at random. */
function collectSelectedTargets(events: readonly RunEvent[]): ReadonlyMap<string, FaultTarget> {
  return new Map(
    events.flatMap((event) =>
      event.type === 'target' ? [[`${event.step}#${String(event.fault)}`, event] as const] : [],
    ),
  );
}

function toOverlayTargets(
  { directions, endpoints, nodes = [] }: FaultTarget,
  endpointsByName: ReadonlyMap<string, Topology['links'][number]['a']>,
): readonly PageOverlayTarget[] {
  // A node fault marks only the node. Marking its links too would add no information.
  if (nodes.length > 0) return nodes.map((node) => ({ type: 'node', node }));
  return [
    ...directions.map(({ link, direction }) => ({ type: 'direction', link, direction }) as const),
    ...endpoints.flatMap((name) => {
      const end = endpointsByName.get(name);
      return end === undefined
        ? []
        : [{ type: 'port', node: end.node, interface: end.interface } as const];
    }),
  ];
}

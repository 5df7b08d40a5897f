import type { RunTimes } from '../../../check/run-times.ts';
import type { FaultTarget } from '../../../fault/planned-fault.ts';
import { faultKinds } from '../../../fault/registry.ts';
import { endpointName, type Topology } from '../../../lab/topology.ts';
import type { ShownState } from '../../../observe/shown.ts';
import type { Plan } from '../../../plan/plan.ts';
import type { RunEvent } from '../../../record/events.ts';
import { faultState } from './fault-words.ts';
import type { PagePlace, PageShown, PageSteps } from './network-data.ts';

/** Where faults act, while they are in force. */
export function shownFaults(
  plan: Plan,
  events: readonly RunEvent[],
  times: RunTimes,
  stateOf: (as: Readonly<Record<string, ShownState>>) => number,
): readonly PageShown[] {
  const named = targetsNamed(events);
  const traces = new Set(
    events.flatMap((event) =>
      event.type === 'edge' && event.edge === 'row' ? [`${event.step}#${String(event.fault)}`] : [],
    ),
  );
  const endAt = new Map(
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
    return faults.flatMap(({ kind: name, params, target }, fault): readonly PageShown[] => {
      const kind = Object.hasOwn(faultKinds, name) ? faultKinds[name] : undefined;
      if (kind === undefined) return [];
      const about = describeEach?.[fault] ?? describe;
      const key = `${id}#${String(fault)}`;
      const { say, look } = faultState(kind, params, about);
      // the figures of a trace are those of all its rows, and of no moment
      const as = stateOf({ true: { say: traces.has(key) ? `${say} on average` : say, look } });
      const places = placesOf(named.get(key) ?? target, endAt);
      return places.map((at) => ({ at, by: id, as, steps, about }));
    });
  });
}

/** What signals or chance have named in the run. */
function targetsNamed(events: readonly RunEvent[]): ReadonlyMap<string, FaultTarget> {
  return new Map(
    events.flatMap((event) =>
      event.type === 'target' ? [[`${event.step}#${String(event.fault)}`, event] as const] : [],
    ),
  );
}

function placesOf(
  { directions, endpoints, nodes = [] }: FaultTarget,
  endAt: ReadonlyMap<string, Topology['links'][number]['a']>,
): readonly PagePlace[] {
  // a node that is taken as a whole: its wires are gone with it, which says nothing more
  if (nodes.length > 0) return nodes.map((node) => ({ type: 'node', node }));
  return [
    ...directions.map(({ link, direction }) => ({ type: 'way', link, direction }) as const),
    ...endpoints.flatMap((name) => {
      const end = endAt.get(name);
      return end === undefined
        ? []
        : [{ type: 'port', node: end.node, interface: end.interface } as const];
    }),
  ];
}

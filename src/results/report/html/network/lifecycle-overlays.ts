import type { TimeSpan } from '../../../../base/collections/time-span.ts';
import type { RunEvent } from '../../../../model/events/events.ts';
import { selectEvents } from '../../../../model/events/select-events.ts';
import type { OverlayState, OverlayStateTable, PageOverlay } from './network-data.ts';

const FENCED = 'fenced';

/**
 * Builds the diagram overlays for nodes that are down and daemons that have exited. If a node was powered off while no
 * fault was active on it, another node must have done that, so it is labeled 'fenced'.
 * @param hasNodeFault returns true if a node fault is active on the node at that time
 * @param internStates stores a value-to-label table once and returns its index
 */
export function buildLifecycleOverlays(
  events: readonly RunEvent[],
  span: TimeSpan,
  hasNodeFault: (node: string, atNs: number) => boolean,
  internStates: (table: OverlayStateTable) => number,
): readonly PageOverlay[] {
  const histories = new Map<string, { readonly node: string; readonly steps: (number | string | null)[] }>();
  const recordChange = (node: string, service: string, t: number, value: string | null): void => {
    const key = JSON.stringify([node, service]);
    const history = histories.get(key) ?? { node, steps: [] };
    if (history.steps.length === 0 && value === null) return;
    histories.set(key, history);
    history.steps.push(Math.max(t, span.fromNs) / 1e6, value);
  };
  // An application container goes down with its command, whose exit is shown instead.
  const containers = new Set<string>();
  for (const event of selectEvents(events, 'node-down', 'node-up', 'service-exited', 'service-started')) {
    // Ignore the exits during teardown.
    if (event.t > span.toNs) break;
    if (event.type === 'service-exited' && event.outcome !== undefined) containers.add(event.node);
    if (event.type === 'service-exited' && event.outcome === 'completed') continue;
    if (event.type === 'node-down') {
      if (containers.has(event.node)) continue;
      const reason = event.end !== undefined ? 'exited' : hasNodeFault(event.node, event.t) ? 'off' : FENCED;
      recordChange(event.node, '', event.t, reason);
    } else if (event.type === 'node-up') recordChange(event.node, '', event.t, null);
    else if (event.type === 'service-exited') {
      recordChange(event.node, event.service, event.t, `${event.service} exited`);
    } else recordChange(event.node, event.service, event.t, null);
  }
  return [...histories.values()].map(({ node, steps }) => {
    const labels = [...new Set(steps.filter((value) => typeof value === 'string'))];
    const table = Object.fromEntries(labels.map((label): [string, OverlayState] => [label, { label, style: 'bad' }]));
    return { target: { type: 'node', node }, source: '', stateTableIndex: internStates(table), steps };
  });
}

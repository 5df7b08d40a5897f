import type { RunEvent } from '../../../model/events/events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';

export interface RoutingTimer {
  readonly protocol: string;
  readonly name: string;
  readonly valueMs: number;
}

/** Lists the latest timers. A daemon reports them again when they change, for example after it has negotiated them. */
export function listRoutingTimers(events: readonly RunEvent[]): readonly RoutingTimer[] {
  const reports = selectEvents(events, 'routing-timers');
  const latest = new Map(reports.map((event) => [`${event.node} ${event.protocol}`, event]));
  return [...latest.values()].flatMap(({ protocol, timers }) =>
    timers.map(({ name, valueNs }) => ({ protocol, name, valueMs: valueNs / NS_PER_MS })),
  );
}

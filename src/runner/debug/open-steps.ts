import type { RunEvent } from '../../record/events.ts';

/** A step that has started and has not ended. */
export interface OpenStep {
  readonly id: string;
  /** false: a flapping step between two of its active periods */
  readonly isActive: boolean;
  /** the latest row of a trace, if the step has moved to one since it became active */
  readonly row?: number;
}

/** The steps that are open after these events, in the order in which they started. */
export function openSteps(events: readonly RunEvent[]): readonly OpenStep[] {
  const open = new Map<string, OpenStep>();
  for (const event of events) {
    if (event.type !== 'edge') continue;
    const { step: id, edge, row } = event;
    if (edge === 'end') open.delete(id);
    else if (edge !== 'row') open.set(id, { id, isActive: edge === 'on' });
    else if (row !== undefined && open.has(id)) open.set(id, { id, isActive: true, row });
  }
  return [...open.values()];
}

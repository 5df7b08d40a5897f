import type { RunEvent } from '../../events/events.ts';

/** A step that has started and has not ended. */
export interface UnfinishedStep {
  readonly id: string;
  /** False for a flapping step between two of its active periods. */
  readonly isActive: boolean;
  /** The latest row of a trace, if the step has moved to a row since it became active. */
  readonly row?: number;
}

/** Returns the steps that are still running after these events, in the order in which they started. */
export function findUnfinishedSteps(events: readonly RunEvent[]): readonly UnfinishedStep[] {
  const unfinished = new Map<string, UnfinishedStep>();
  for (const event of events) {
    if (event.type !== 'edge') continue;
    const { step: id, edge, row } = event;
    if (edge === 'end') unfinished.delete(id);
    else if (edge !== 'row') unfinished.set(id, { id, isActive: edge === 'on' });
    else if (row !== undefined && unfinished.has(id))
      unfinished.set(id, { id, isActive: true, row });
  }
  return [...unfinished.values()];
}

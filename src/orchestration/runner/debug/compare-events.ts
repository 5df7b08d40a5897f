import { isDeepStrictEqual } from 'node:util';
import type { RunEvent } from '../../../model/events/events.ts';

/** The result of comparing the events of a replay with those of the stored run, up to a given time. */
export interface EventComparison {
  /** The number of equal events at the start. */
  readonly equalCount: number;
  /**
   * The first pair of events that differ. An event is undefined if its run has no more events before the given time.
   */
  readonly difference?: {
    readonly atNs: number;
    readonly stored: RunEvent | undefined;
    readonly replayed: RunEvent | undefined;
  };
}

export function compareEvents(
  stored: readonly RunEvent[],
  replayed: readonly RunEvent[],
  untilNs: number,
): EventComparison {
  const [storedEvents, replayedEvents] = [eventsUntil(stored, untilNs), eventsUntil(replayed, untilNs)];
  for (let equalCount = 0; ; equalCount++) {
    const [a, b] = [storedEvents[equalCount], replayedEvents[equalCount]];
    if (a === undefined && b === undefined) return { equalCount };
    if (isDeepStrictEqual(a, b)) continue;
    const atNs = Math.min(a?.t ?? Infinity, b?.t ?? Infinity);
    return { equalCount, difference: { atNs, stored: a, replayed: b } };
  }
}

/**
 * Returns the events before `untilNs`. Events at exactly that time are excluded, because pausing the replay may have
 * caused them.
 */
function eventsUntil(events: readonly RunEvent[], untilNs: number): readonly RunEvent[] {
  const end = events.findIndex(({ t }) => t >= untilNs);
  return end < 0 ? events : events.slice(0, end);
}

import { isLogOnlyEvent } from '../../model/events/log-only-event.ts';
import type { RunEvent } from '../../model/events/events.ts';

/**
 * Returns a filter for the events to show live: transitions of steps, of services, and of the signals that the scenario
 * uses.
 */
export function createLiveEventFilter(usedSignals: ReadonlySet<string>): (event: RunEvent) => boolean {
  return (event) => {
    if (isLogOnlyEvent(event)) return false;
    switch (event.type) {
      case 'signal':
        return usedSignals.has(event.signal);
      case 'edge':
        // Do not show trace row changes, because a trace can have thousands of rows.
        return event.edge !== 'row';
      case 'triggered':
      case 'skipped':
      case 'target':
      case 'guard':
      case 'act':
      case 'ready':
      case 'never-ready':
      case 'recovered':
      case 'not-recovered':
      case 'phase':
      case 'gap':
      case 'storm-aborted':
      case 'notice':
      case 'settled':
      case 'service-exited':
      case 'service-restarted':
      case 'program-exited':
      case 'node-fault':
      case 'not-back':
      case 'not-undone':
      case 'node-down':
      case 'store-problem':
      case 'run-ended':
        return true;
      case 'assertion':
        return event.state === 'violated';
      case 'assertion-output':
        return event.status === 'incomplete';
      case 'store-content':
        return event.records === null;
      default:
        return event satisfies never;
    }
  };
}

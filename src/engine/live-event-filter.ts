import { isLogOnlyEvent } from '../events/log-only-event.ts';
import type { Plan } from '../plan/plan.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import type { RunEvent } from '../events/events.ts';

/**
 * Returns a filter for the events to show live: transitions of steps, of services, and of the signals that the scenario
 * uses.
 */
export function createLiveEventFilter(plan: Plan): (event: RunEvent) => boolean {
  const triggers = plan.steps.flatMap(({ starts, ends, guard }) => [
    ...(guard?.conditions ?? []),
    ...(starts?.type === 'when' ? starts.conditions : []),
    ...(ends?.type === 'condition' ? ends.conditions : []),
  ]);
  const { ready, settled, measures, checks, reached = [] } = plan;
  const conditions = [...ready.that, ...settled, ...measures, ...checks, ...reached, ...triggers];
  const usedSignals = new Set(conditions.flatMap((condition) => getSignalPaths(condition.expression)));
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

import { maxOf } from '../../../base/collections/lists.ts';
import type { CheckContext } from '../check-context.ts';
import { formatNs } from '../../../base/text/format.ts';
import { getSignalValueAt } from '../log/signal-history.ts';
import { getSustainedNs, type ConvergenceEvent } from './convergence-events.ts';

/** Why a network that has shown no reaction to an event may still react. */
export type PendingReaction =
  | { readonly cause: 'not-reverted' | 'unknown-timers' | 'no-protocol' }
  | { readonly cause: 'short-window'; readonly neededNs: number };

/** The timers after which a routing daemon declares a silent neighbor dead. */
const DETECTION_TIMERS = ['dead', 'hold', 'detection time'];

/**
 * For an event that changed nothing in a flow or in the forwarding tables, returns why a change may still come.
 * Otherwise, the event was hitless, and its convergence time is 0.
 * @param id a probe or a `routes` observer
 */
export function findPendingReaction(
  id: string,
  event: ConvergenceEvent,
  resolutionNs: number,
  context: CheckContext,
): PendingReaction | undefined {
  const log = context.routing();
  if (isStillRerouted(id, event, context)) return { cause: 'not-reverted' };
  if (log.hasRouters && log.timers.length === 0 && log.routeObservers.length === 0) return { cause: 'unknown-timers' };
  const timersNs = log.timers.flatMap(({ name, valueNs }) => (DETECTION_TIMERS.includes(name) ? valueNs : []));
  // Static routes do not change even if they lead into a black hole.
  if (timersNs.length === 0 && log.routeObservers.includes(id)) return { cause: 'no-protocol' };
  const neededNs = maxOf([0, ...timersNs]) + getSustainedNs(resolutionNs);
  return event.toNs - event.fromNs < neededNs ? { cause: 'short-window', neededNs } : undefined;
}

/** Returns whether the event ends a fault that has moved the traffic. No known timer limits the time until it returns. */
function isStillRerouted(id: string, event: ConvergenceEvent, { histories, times, routing }: CheckContext): boolean {
  return event.causes.some(({ step, kind }) => {
    if (kind !== 'healing') return false;
    const fromNs = times.steps.get(step)?.startNs ?? 0;
    const [before, after] = [fromNs, event.toNs].map((ns) => getSignalValueAt(histories.get(`${id}.way`), ns - 1));
    return (
      before !== after ||
      routing()
        .changesIn({ fromNs, toNs: event.fromNs })
        .some(({ observer }) => observer === id)
    );
  });
}

export function explainPendingReaction(pending: PendingReaction): string {
  switch (pending.cause) {
    case 'not-reverted':
      return "the routes from before the fault may still return. Make 'recovery' longer, or use a 'back' check if they never do";
    case 'unknown-timers':
      return "a routing timer may still have been running. Add a 'routes' observer, which reads the timers";
    case 'no-protocol':
      return "chaos saw no routing protocol that could react. Measure the convergence of a 'path' probe instead";
    case 'short-window':
      return `a reaction can be ruled out only after ${formatNs(pending.neededNs)}. Make the step or 'recovery' longer than that`;
    default:
      return pending satisfies never;
  }
}

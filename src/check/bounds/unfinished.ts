import { maxOf } from '../../collections/lists.ts';
import type { TimeSpan } from '../../collections/time-span.ts';
import type { RunTimes } from '../log/run-times.ts';
import { overlapsAny } from '../time-spans.ts';
import type { Truth } from './truth.ts';

/** The assumption "Recurring episodes" needs this many earlier ones. */
const MIN_RECURRENCES = 3;

/** Returns whether an episode may outlast the run. Nothing shows when such an episode ends, so it can have any length. */
export function mayOutlastRun(truth: Truth, times: RunTimes): boolean {
  return overlapsAny(truth.may, { fromNs: times.endNs - 1, toNs: times.endNs }) && !endsWithRecurrence(truth, times);
}

/** On a link that stays lossy, a run can end during one of many short episodes. */
function endsWithRecurrence({ seen, unknown }: Truth, { steps, endNs }: RunTimes): boolean {
  const last = seen.at(-1);
  if (last === undefined || last.toNs < endNs || unknown.length > 0) return false;
  const all = [...steps.values()];
  if (all.some((step) => (step.endNs ?? Infinity) >= last.fromNs)) return false;
  const lastStartNs = maxOf(all.map(({ startNs }) => startNs));
  const isLike = ({ fromNs, toNs }: TimeSpan): boolean => fromNs >= lastStartNs && toNs - fromNs >= endNs - last.fromNs;
  return seen.slice(0, -1).filter(isLike).length >= MIN_RECURRENCES;
}

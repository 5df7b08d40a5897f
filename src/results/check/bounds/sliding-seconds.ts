import { maxOf, minOf } from '../../../base/collections/lists.ts';
import { partitionPoint } from '../../../base/collections/partition-point.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { decodeDelays } from '../../../plugins/probe/packets/delay-samples.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import { getLatencyNs, listSeconds } from '../log/probe-log.ts';
import { toBriefChanges, type SignalChange } from './assumptions.ts';
import { getSignalTiming, type SignalLog } from './signal-log.ts';
import type { ProbeSecond } from '../../../model/events/wire-events.ts';

/**
 * A probe reports fixed seconds, whose phase is arbitrary. A second that spans two of them can have a higher or lower
 * loss or mean latency than both. Adds these values as possibilities, for one nanosecond between the two seconds.
 * @param changes The values of the fixed seconds in the window.
 */
export function withSlidingSeconds(
  changes: readonly SignalChange[],
  path: string,
  window: TimeSpan,
  intervalNs: number,
  log: SignalLog,
): readonly SignalChange[] {
  const { kind, probe } = getSignalTiming(path, log);
  if (kind === 'max-latency') return changes;
  const isLoss = kind === 'loss';
  const seconds = listSeconds(probe?.seconds ?? [], window);
  const getValueAt = (ns: number): SignalChange['value'] =>
    changes[partitionPoint(changes, ({ atNs }) => atNs > ns) - 1]?.value ?? null;
  const added = seconds.flatMap((later, i) => {
    const [earlier, atNs] = [seconds[i - 1], later.since];
    const [before, after] = [getValueAt(atNs - 1), getValueAt(atNs)];
    if (earlier === undefined || typeof before !== 'number' || typeof after !== 'number') return [];
    if (isLoss && before === 0 && after === 0) return [];
    const values = listSlidingValues([earlier, later], isLoss, window, intervalNs);
    const extremes = [
      [minOf(values)].filter((value) => value < Math.min(before, after)),
      [maxOf(values)].filter((value) => value > Math.max(before, after)),
    ].flat();
    return extremes.length === 0 ? [] : toBriefChanges(path, extremes, after, atNs);
  });
  const replacedTimes = new Set(added.map(({ atNs }) => atNs));
  return [...changes.filter(({ atNs }) => !replacedTimes.has(atNs)), ...added].sort((a, b) => a.atNs - b.atNs);
}

/** Returns the loss or the mean latency of each period of one second that lies in the window and in two fixed seconds. */
function listSlidingValues(
  seconds: readonly [ProbeSecond, ProbeSecond],
  isLoss: boolean,
  window: TimeSpan,
  intervalNs: number,
): readonly number[] {
  let [sum, count] = [0, 0];
  const requests = seconds.flatMap((second) =>
    decodeDelays(second.delays ?? '', second).map((sample) => {
      const sentNs = second.since + sample.offsetNs;
      // A period starts between two requests, so that jitter does not change how many it has.
      const startNs = second.delaySlotNs === undefined ? sentNs - intervalNs / 2 : sentNs;
      const request = { sentNs, startNs, sumBefore: sum, countBefore: count };
      sum += sample.count * (isLoss ? Number(sample.delayNs === null) : (getLatencyNs(sample) ?? 0));
      count += isLoss || getLatencyNs(sample) !== null ? sample.count : 0;
      return request;
    }),
  );
  const getTotalsBefore = (ns: number): Record<'sumBefore' | 'countBefore', number> =>
    requests[partitionPoint(requests, ({ sentNs }) => sentNs >= ns)] ?? { sumBefore: sum, countBefore: count };
  const firstNs = Math.max(window.fromNs, seconds[0].since);
  const lastNs = Math.min(window.toNs - NS_PER_S, seconds[1].since);
  return requests
    .filter(({ startNs }) => startNs >= firstNs && startNs <= lastNs)
    .map(({ startNs }) => {
      const [from, to] = [getTotalsBefore(startNs), getTotalsBefore(startNs + NS_PER_S)];
      const mean = (to.sumBefore - from.sumBefore) / (to.countBefore - from.countBefore);
      return isLoss ? mean : Math.round(mean);
    })
    .filter((value) => !Number.isNaN(value));
}

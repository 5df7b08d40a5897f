import { maxOf, sumBy } from '../../collections/lists.ts';
import type { TimeSpan } from '../../collections/time-span.ts';
import type { SignalValue } from '../../scenario/expression/ast.ts';
import { collectRequests } from '../probe-log.ts';
import { getSignalOwner, getSignalValueAt, listLoggedValues } from '../signal-history.ts';
import { toExactChange, type SignalChange } from './assumptions.ts';
import type { SignalLog, SignalTiming } from './signal-log.ts';

/**
 * Returns the changes of a signal whose values are averages, such as `ping.loss`. Each value covers the period that it
 * describes. A period that crosses an edge of the window mixes in data from outside. It is replaced with the first or
 * last second of the window, or is left in doubt if the log lacks the individual requests.
 */
export function readAverageChanges(
  path: string,
  window: TimeSpan,
  { average, probe }: SignalTiming,
  log: SignalLog,
): readonly SignalChange[] {
  const { overNs = 0, loggedAfterNs = 0 } = average ?? {};
  const { fromNs } = window;
  const toNs = Math.min(window.toNs, log.times.endNs);
  const history = log.histories.get(path);
  const listValues = (startNs: number, endNs: number): readonly (readonly [number, SignalValue])[] =>
    listLoggedValues(history, { fromNs: startNs + loggedAfterNs, toNs: endNs + loggedAfterNs }).map(
      ([loggedNs, value]) => [loggedNs - loggedAfterNs, value],
    );
  const head = summarizeRequests(path, { fromNs, toNs: Math.min(fromNs + overNs, toNs) }, log);
  const tail = summarizeRequests(path, { fromNs: Math.max(toNs - overNs, fromNs), toNs }, log);
  if (head === undefined || tail === undefined) {
    return listValues(fromNs, toNs).map(([atNs, value]) => ({
      ...toExactChange(path, value, atNs),
      sampledNs: atNs + overNs - 1,
      earliestNs: atNs < fromNs + overNs ? Math.min(atNs, fromNs) : atNs,
      latestNs: atNs > Math.max(fromNs, toNs - overNs) ? window.toNs : atNs,
    }));
  }
  const phaseNs = log.probes.seconds.get(getSignalOwner(path))?.[0]?.since ?? 0;
  const getPeriodStartNs = (ns: number): number => phaseNs + Math.floor((ns - phaseNs) / overNs) * overNs;
  const [firstNs, lastNs] = [getPeriodStartNs(fromNs) + overNs, getPeriodStartNs(toNs - 1)];
  const inner = firstNs < lastNs ? listValues(firstNs, lastNs) : [];
  const values = [[fromNs, head] as const, ...inner, ...(firstNs <= lastNs ? [[lastNs, tail] as const] : [])];
  // "Requests belong to their send time": the last request of a second stands for the time until the next request.
  const overlapNs = probe !== undefined && 2 * probe.intervalNs < overNs ? probe.intervalNs : 0;
  return values.map(([startNs, value], i) => {
    if (i === 0) return toExactChange(path, value, fromNs);
    const shiftNs = overlapNs * (Number(value === null) - Number(values[i - 1]?.[1] === null));
    return toExactChange(path, value, Math.max(fromNs, Math.max(startNs, firstNs) + shiftNs));
  });
}

/**
 * Computes a probe's per-second signal from the requests that were sent in a span. Returns undefined if the log does not
 * have them.
 */
export function summarizeRequests(
  path: string,
  span: TimeSpan,
  { probes, histories }: SignalLog,
): SignalValue | undefined {
  const probe = getSignalOwner(path);
  const seconds = probes.seconds.get(probe);
  if (seconds?.[0]?.delays === undefined || path.endsWith('.writes')) return undefined;
  const answered = histories.get(`${probe}.answered`);
  if (listLoggedValues(answered, span).some(([, value]) => value === null)) return null;
  const { delayCounts, lostCount, excludedSlotNs } = collectRequests(seconds, span);
  // The slots that cross the ends of the span are left out, which must not hide a loss.
  const hidesLoss = [span.fromNs, span.toNs - excludedSlotNs].some((fromNs) =>
    listLoggedValues(answered, { fromNs, toNs: fromNs + excludedSlotNs }).some(([atNs]) => atNs > fromNs),
  );
  if (hidesLoss && lostCount === 0 && getSignalValueAt(answered, span.fromNs) === true) return undefined;
  const answeredCount = sumBy([...delayCounts.values()], (count) => count);
  if (path.endsWith('.loss')) return answeredCount + lostCount === 0 ? null : lostCount / (answeredCount + lostCount);
  if (answeredCount === 0) return null;
  if (path.endsWith('-max')) return maxOf([...delayCounts.keys()]);
  return Math.round(sumBy([...delayCounts], ([delayNs, count]) => delayNs * count) / answeredCount);
}

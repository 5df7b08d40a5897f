/** The per-second signals of a probe that is configured to send at most once a second describe single requests. */
import { partitionPoint } from '../../../base/collections/partition-point.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import { decodeRequests, getLatencyNs, listExtraRequests } from '../log/probe-log.ts';
import { getSignalFlow, listLoggedValues, type SignalHistory } from '../log/signal-history.ts';
import { summarizeRegularRequests } from './averages.ts';
import { getSignalTiming, type SignalLog } from './signal-log.ts';
import type { ProbeSecond } from '../../../model/events/wire-events.ts';

type DatedValue = readonly [number, SignalValue];

const ALL_TIME = { fromNs: -Infinity, toNs: Infinity };
/** The clients of a ledger send together. Requests that are further apart belong to different rounds. */
const ROUND_NS = NS_PER_S / 2;

/** A run can have thousands of windows, which all need the same history. */
const datedHistories = new WeakMap<SignalHistory, SignalHistory>();

/** Returns the history of a slow probe's per-second signal, with each value dated from the request that it describes. */
export function dateByRequest(path: string, log: SignalLog): SignalHistory | undefined {
  const history = log.histories.get(path);
  if (history === undefined || datedHistories.has(history)) return history && datedHistories.get(history);
  const all = log.probes.seconds.get(getSignalFlow(path)) ?? [];
  const seconds = all.filter(({ sent }) => sent > 0);
  const byStart = new Map(seconds.map((second) => [second.since, second]));
  const logged = listLoggedValues(history, ALL_TIME).map(([loggedNs, value]): DatedValue => {
    const second = byStart.get(loggedNs - NS_PER_S);
    return [second === undefined ? loggedNs - NS_PER_S : listRoundTimes(second)[0]!, value];
  });
  const hasMaximum = getSignalTiming(path, log).kind === 'max-latency';
  const extras = hasMaximum ? listExtraRequests(all, ALL_TIME) : [];
  // The logged value of a second is wrong for its first request if there are more. The log omits a value that equals the
  // one before, so the next second needs its own value too. The last second of a run is incomplete, and has none.
  const isMixed = (second: ProbeSecond | undefined): boolean =>
    second !== undefined && (listRoundTimes(second).length > 1 || (hasMaximum && second.extraDelays !== undefined));
  const lastIndex = seconds.findLastIndex((second) => listRoundTimes(second)[0]! < log.times.endNs);
  const followsExtra = new Set(
    extras.map(({ sentNs }) => seconds[partitionPoint(seconds, (second) => listRoundTimes(second)[0]! > sentNs)]),
  );
  const computed = seconds
    .filter((second, i) => i === lastIndex || isMixed(second) || isMixed(seconds[i - 1]) || followsExtra.has(second))
    .flatMap(listRoundTimes)
    .filter((ns) => ns < log.times.endNs)
    .flatMap((ns): DatedValue[] => {
      const value = summarizeRegularRequests(path, { fromNs: ns, toNs: ns + ROUND_NS }, log);
      return value === undefined ? [] : [[ns, value]];
    });
  const byTime = new Map([
    ...logged,
    ...extras.map((extra): DatedValue => [extra.sentNs, getLatencyNs(extra)]),
    ...computed,
  ]);
  const entries = [...byTime].sort(([a], [b]) => a - b).filter(([, value], i, sorted) => value !== sorted[i - 1]?.[1]);
  const dated = { ...history, fromNs: entries.map(([ns]) => ns), values: entries.map(([, value]) => value) };
  datedHistories.set(history, dated);
  return dated;
}

/** A probe sends slightly faster than configured, so a second can have two rounds. */
function listRoundTimes(second: ProbeSecond): readonly number[] {
  const timesNs = decodeRequests(second).map(({ sentNs }) => sentNs);
  const firstNs = timesNs[0] ?? second.since;
  const secondNs = timesNs.find((ns) => ns >= firstNs + ROUND_NS);
  return secondNs === undefined ? [firstNs] : [firstNs, secondNs];
}

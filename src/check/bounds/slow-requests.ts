/** A request that timed out has no latency in the log. Its true latency is anything above the probe's timeout. */
import { partitionPoint } from '../../collections/partition-point.ts';
import type { TimeSpan } from '../../collections/time-span.ts';
import { decodeDelays } from '../../probe/packets/delay-samples.ts';
import type { Expression, SignalValue } from '../../scenario/expression/ast.ts';
import { evaluate } from '../../scenario/expression/evaluate.ts';
import { NS_PER_S } from '../../scenario/units.ts';
import { listSeconds } from '../log/probe-log.ts';
import { listLoggedValues } from '../log/signal-history.ts';
import { toBriefChanges, type SignalChange } from './assumptions.ts';
import { getSignalTiming, LATENCY_SIGNAL, type SignalLog } from './signal-log.ts';

/** Adds an infinite latency as a possibility at each request of the window that may have been too slow. */
export function withSlowRequests(
  changes: readonly SignalChange[],
  path: string,
  expression: Expression,
  window: TimeSpan,
  log: SignalLog,
): readonly SignalChange[] {
  const added = listSlowRequests(path, window, log, expression).flatMap(({ sentNs }) => {
    const atNs = Math.max(sentNs, window.fromNs + 1);
    const value = changes[partitionPoint(changes, (change) => change.atNs > atNs) - 1]?.value ?? null;
    return value === null ? [] : toBriefChanges(path, [Infinity], value, atNs);
  });
  return added.length === 0 ? changes : [...changes, ...added].sort((a, b) => a.atNs - b.atNs);
}

/**
 * Lists the requests of a span that may have been too slow for a latency signal. "Lost packets have no latency": a
 * packet that was never seen again counts only if `condition` has a limit above the timeout.
 */
export function listSlowRequests(
  path: string,
  span: TimeSpan,
  log: SignalLog,
  condition?: Expression,
): readonly { readonly sentNs: number; readonly count: number }[] {
  const { probe } = getSignalTiming(path, log);
  if (probe === undefined || !LATENCY_SIGNAL.test(path)) return [];
  const problems = log.histories.get(`${probe.id}.problem`);
  const evaluateAt = (latencyNs: number): SignalValue =>
    condition === undefined ? null : evaluate(condition, (each) => (each === path ? latencyNs : null));
  const [atTimeout, above] = [evaluateAt(probe.timeoutNs), evaluateAt(Infinity)];
  const mayHaveTimedOut = (sentNs: number): boolean => {
    if (!/\.latency(?:-max)?$/u.test(path)) return typeof above === 'boolean' && above !== atTimeout;
    // Older logs date `problem` from the end of a request. A ledger has no such signal.
    const values = listLoggedValues(problems, { fromNs: sentNs, toNs: sentNs + probe.timeoutNs + NS_PER_S });
    return problems === undefined || values.some(([, problem]) => problem === 'timeout' || problem === 'stalled');
  };
  const lateSeconds = new Set(
    log.probes.failures
      .get(probe.id)
      ?.filter(({ problem }) => problem !== 'too-big')
      .map(({ since }) => since),
  );
  return listSeconds(log.probes.seconds.get(probe.id) ?? [], span)
    .filter(({ sent, received }) => received < sent)
    .flatMap((second) =>
      decodeDelays(second.delays ?? '', second).flatMap(({ offsetNs, delayNs, count }) => {
        const sentNs = second.since + offsetNs;
        if (delayNs !== null || sentNs < span.fromNs || sentNs >= span.toNs) return [];
        const isLate = second.late > 0 || (problems === undefined && lateSeconds.has(second.since));
        return isLate || mayHaveTimedOut(sentNs) ? { sentNs, count } : [];
      }),
    );
}

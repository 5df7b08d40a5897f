import { measureDirection } from '../plan/measure-direction.ts';
import { lagsOf } from '../plan/watched.ts';
import type { HostEvent, RunEvent } from '../record/events.ts';
import type { RunFile } from '../record/run-file.ts';
import type { CheckContext } from './check-context.ts';
import { judgeCheck } from './checks.ts';
import { RoutingLog } from './convergence/routing-log.ts';
import { judgeCrashes } from './crashes.ts';
import { judgeDose } from './dose.ts';
import { endedAtOnce } from './ended-at-once.ts';
import { judgeClean, judgeHost } from './host.ts';
import { manualChange, withManualChanges, withoutMovedMeasures } from './manual-changes.ts';
import { measure } from './measures.ts';
import { pendingResults } from './pending-results.ts';
import { probeLog } from './probe-log.ts';
import type { RunResult } from './result.ts';
import { runTimes, type RunTimes } from './run-times.ts';
import { judgeNotBack } from './not-back.ts';
import { judgeSettled } from './settled.ts';
import { signalHistories } from './signal-history.ts';
import { stateOfEvents, type LogState } from './log-state.ts';
import { unknownOf } from './unknown.ts';
import { judgeVerdict, outcomeOf } from './verdict.ts';
import { whyTruncated, type EndWithoutWord } from './why-truncated.ts';

/** Everything that a run shows, as a function of what it left: run.json, events.ndjson, host.ndjson. */
export function evaluateRun(
  run: RunFile,
  events: readonly RunEvent[],
  host: readonly HostEvent[],
  given?: CheckContext,
  state: LogState = stateOfEvents(host),
): RunResult {
  const context = given ?? checkContext(run, events, whyTruncated(host, state));
  const { times } = context;
  const settled = judgeSettled(run, events, context);
  const notBack = judgeNotBack(events, times);
  const observed = [
    ...judgeCrashes(run.plan, events, times),
    ...run.plan.checks.map((check) => judgeCheck(check, context)),
    ...(settled === null ? [] : [settled]),
    ...(notBack === null ? [] : [notBack]),
  ];
  const checks = withManualChanges(observed, run, host);
  const measures = run.plan.measures.map((planned) => {
    const better = measureDirection(planned, run.plan);
    return measure({ ...planned, ...(better !== undefined && { better }) }, context, run.clock);
  });
  const unknown = unknownOf({ run, events, host, state });
  const isUnknown = unknown.axes.has('host');
  const interfered = manualChange(run, host);
  const asObserved = judgeVerdict(observed, events, times);
  const isUnsure = asObserved.outcome === 'inconclusive';
  const verdict = isUnsure ? asObserved : judgeVerdict(checks, events, times);
  const doubt =
    isUnsure || verdict.outcome === 'fail'
      ? undefined
      : (interfered ?? endedAtOnce(run.plan, events, times));
  const axes = {
    verdict: doubt === undefined ? verdict : ({ outcome: 'inconclusive', reason: doubt } as const),
    dose: judgeDose(run, events, context),
    host: judgeHost({ run, events, host, checks, isUnknown }),
    clean: judgeClean(run, host, events, unknown.axes.has('clean')),
  };
  const { outcome, reason } = outcomeOf({ ...axes, unknown });
  // A fault that lasted too long, or a check without data, is probably a consequence.
  const isExplained =
    interfered !== undefined && outcome === 'inconclusive' && reason !== interfered;
  return {
    outcome,
    reason: isExplained ? `${interfered}; ${reason}` : reason,
    ...axes,
    unknown: unknown.text === '' ? '' : `it is not known ${unknown.text}`,
    details: detailsOf(times),
    checks,
    measures: withoutMovedMeasures(measures, run, host),
    endNs: times.endNs,
    endReason: times.reason === 'truncated' ? 'cut' : times.reason,
  };
}

/** The first line of what the engine said is in the reason. */
function detailsOf({ message }: RunTimes): readonly string[] {
  return (message ?? '').split('\n').slice(1);
}

/** The step functions and the frame of a run; reports draw from the same. */
export function checkContext(
  run: RunFile,
  events: readonly RunEvent[],
  unwritten?: EndWithoutWord,
): CheckContext {
  const observers = new Set(run.plan.observers.map((observer) => observer.id));
  const times = runTimes(run, events, unwritten);
  let routing: RoutingLog | undefined;
  return {
    histories: signalHistories(events, observers, pendingResults(run.plan.probes, events, times)),
    times,
    probes: probeLog(events),
    routing: () => (routing ??= new RoutingLog(run.plan, events, times.endNs)),
    lags: lagsOf(run.plan.probes),
  };
}

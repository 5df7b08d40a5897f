import { inferMeasureDirection } from '../plan/measure-direction.ts';
import { getProbeLags, getProbeTimeouts } from '../plan/signal-sources.ts';
import type { HostEvent, RunEvent } from '../events/events.ts';
import type { RunFile } from '../events/run-file.ts';
import { evaluateAssertions } from './assertions.ts';
import type { CheckContext } from './check-context.ts';
import { evaluateCheck } from './evaluate-check.ts';
import { RoutingLog } from './convergence/routing-log.ts';
import { evaluateCrashes } from './crashes.ts';
import { verifyFaults } from './verify-faults.ts';
import { evaluateCleanup, evaluateHost } from './evaluate-host.ts';
import { findManualChanges, withManualChanges, invalidateShiftedMeasures } from './manual-changes.ts';
import { evaluateMeasure } from './measures.ts';
import { buildProbeLog } from './probe-log.ts';
import { evaluateReached, toUnknownReached } from './reached.ts';
import type { RunResult } from './result.ts';
import { computeRunTimes, type RunTimes } from './run-times.ts';
import { evaluateRestarts } from './restart-failures.ts';
import { evaluateSettled } from './settled.ts';
import { backdateFinalLoss } from './final-loss.ts';
import { buildSignalHistories, type SignalGap } from './signal-history.ts';
import { inferLogState, type LogState } from './log-state.ts';
import { findMissingRunEvidence } from './missing-evidence.ts';
import { evaluateVerdict, combineOutcomes } from './verdict.ts';
import { explainUnloggedEnd, type UnloggedEnd } from './unlogged-end.ts';
import type { Plan, PlannedProbe } from '../plan/plan.ts';
import { formatNs } from './format.ts';

/** A probe collects its results for up to this long before it reports them. */
const REPORT_PERIOD_NS = 1e9;

/**
 * Returns the periods for which probes had not reported yet when a run ended early. A lost packet is detected only
 * after the probe's timeout, so a signal's last value is not valid for these periods. A run that ends normally waits
 * for all results.
 */
function findPendingResultGaps(
  probes: readonly PlannedProbe[],
  events: readonly RunEvent[],
  { ready, reason, endNs }: RunTimes,
): readonly SignalGap[] {
  if (!ready || reason === 'completed') return [];
  if (events.some((event) => event.type === 'phase' && event.phase === 'settled')) return [];
  return probes.map(({ id, params }) => {
    const { timeout } = params as { readonly timeout?: unknown };
    const waitNs = REPORT_PERIOD_NS + (typeof timeout === 'number' ? timeout : 0);
    return { source: id, fromNs: endNs - waitNs, toNs: endNs + 1 };
  });
}

/** Computes the result of a run as a pure function of run.json, events.ndjson and host.ndjson. */
export function evaluateRun(
  run: RunFile,
  events: readonly RunEvent[],
  host: readonly HostEvent[],
  existingContext?: CheckContext,
  state: LogState = inferLogState(host),
): RunResult {
  const context = existingContext ?? createCheckContext(run, events, explainUnloggedEnd(host, state));
  const { times } = context;
  const assertionChecks = evaluateAssertions(run.plan, events, times);
  const observedChecks = [
    ...assertionChecks,
    ...evaluateCrashes(run.plan, events, times),
    ...run.plan.checks.map((check) => evaluateCheck(check, context)),
    evaluateSettled(run, events, context),
    evaluateRestarts(events, times),
  ].filter((check) => check !== null);
  const manualChanges = findManualChanges(run, host);
  const checks = withManualChanges(observedChecks, manualChanges);
  const measures = run.plan.measures.map((planned) => {
    const better = inferMeasureDirection(planned, run.plan);
    return evaluateMeasure({ ...planned, ...(better !== undefined && { better }) }, context, run.clock);
  });
  const missingEvidence = findMissingRunEvidence({ run, events, host, state });
  const isUnknown = missingEvidence.axes.has('host');
  const manualChangeReason = manualChanges.reason;
  const observedVerdict = evaluateVerdict(observedChecks, events, times, assertionChecks);
  const isInconclusive = observedVerdict.outcome === 'inconclusive';
  const verdict = isInconclusive ? observedVerdict : evaluateVerdict(checks, events, times, assertionChecks);
  const inconclusiveReason =
    isInconclusive || verdict.outcome === 'fail'
      ? undefined
      : (manualChangeReason ?? findInstantlyEndedStep(run.plan, events, times));
  const axes = {
    verdict:
      inconclusiveReason === undefined ? verdict : ({ outcome: 'inconclusive', reason: inconclusiveReason } as const),
    dose: verifyFaults(run, events, context),
    host: evaluateHost({ run, events, host, checks, isUnknown }),
    clean: evaluateCleanup(run, host, events, missingEvidence.axes.has('clean')),
  };
  const { outcome, reason } = combineOutcomes({ ...axes, unknown: missingEvidence });
  // A fault that lasted too long, or a check without data, is probably a consequence of the manual change.
  const shouldBlameManualChange =
    manualChangeReason !== undefined && outcome === 'inconclusive' && reason !== manualChangeReason;
  // A manual change or a slow host can cause a state that the scenario alone does not reach.
  const isDisturbed = manualChangeReason !== undefined || axes.host.outcome === 'spoiled';
  const reached = run.plan.reached?.map((entry) =>
    isDisturbed ? toUnknownReached(entry) : evaluateReached(entry, context),
  );
  return {
    outcome,
    reason: shouldBlameManualChange ? `${manualChangeReason}; ${reason}` : reason,
    ...axes,
    unknown: missingEvidence.text === '' ? '' : `it is not known ${missingEvidence.text}`,
    // The first line of the engine's message is already part of the reason.
    details: (times.message ?? '').split('\n').slice(1),
    checks,
    ...(reached !== undefined && { reached }),
    measures: invalidateShiftedMeasures(measures, manualChanges),
    endNs: times.endNs,
    endReason: times.reason === 'truncated' ? 'cut' : times.reason,
  };
}

/** Builds the signal histories and times of a run. Reports use the same context. */
export function createCheckContext(run: RunFile, events: readonly RunEvent[], unloggedEnd?: UnloggedEnd): CheckContext {
  const observers = new Set(run.plan.observers.map((observer) => observer.id));
  const times = computeRunTimes(run, events, unloggedEnd);
  let routing: RoutingLog | undefined;
  return {
    histories: buildSignalHistories(
      backdateFinalLoss(run.plan.probes, events, times.endNs),
      observers,
      findPendingResultGaps(run.plan.probes, events, times),
    ),
    times,
    noFaults: run.noFaults,
    probes: buildProbeLog(events),
    routing: () => (routing ??= new RoutingLog(run.plan, events, times.endNs)),
    lags: getProbeLags(run.plan.probes),
    timeouts: getProbeTimeouts(run.plan.probes),
  };
}

/**
 * Describes the first step whose `until` condition was already true at its start and never became false. Such a step
 * ends before it can have any effect. Returns undefined if there is none.
 */
function findInstantlyEndedStep(
  { steps }: Pick<Plan, 'steps'>,
  events: readonly RunEvent[],
  times: RunTimes,
): string | undefined {
  for (const event of events) {
    if (event.type !== 'triggered' || event.edge !== 'end') continue;
    const ends = steps.find(({ id }) => id === event.step)?.ends;
    const stepTimes = times.steps.get(event.step);
    if (ends?.type !== 'condition' || stepTimes?.endNs == null) continue;
    const hadTimeToAct = ends.holdNs > (ends.leftoverNs ?? 0);
    if (hadTimeToAct || event.since > stepTimes.startNs) continue;
    const lengthNs = stepTimes.endNs - stepTimes.startNs;
    return `step '${event.step}' lasted only ${formatNs(lengthNs)}: its end condition ${event.text} was already true when it started`;
  }
  return undefined;
}

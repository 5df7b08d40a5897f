import { sumBy } from '../../base/collections/lists.ts';
import { inferMeasureDirection } from '../../experiment/plan/checks/measure-direction.ts';
import type { RunEvent } from '../../model/events/events.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import { evaluateAssertions } from './evaluators/assertions.ts';
import { listSignalSources } from './bounds/signal-log.ts';
import type { CheckContext } from './check-context.ts';
import { evaluateCheck } from './evaluate-check.ts';
import { RoutingLog } from './convergence/routing-log.ts';
import { evaluateCrashes } from './evaluators/crashes.ts';
import { verifyFaults } from './validity/verify-faults.ts';
import { evaluateCleanup, evaluateHost } from './validity/evaluate-host.ts';
import { findManualChanges, withManualChanges, invalidateShiftedMeasures } from './validity/manual-changes.ts';
import { evaluateMeasure } from './measures/measures.ts';
import { createSlowLinksTest, getBackgroundLoss } from './bounds/link-impairments.ts';
import { withLedgerOutages } from './bounds/ledger-outages.ts';
import { withOutages } from './bounds/outages.ts';
import { readRandomLoss } from './bounds/retransmissions.ts';
import { buildProbeLog } from './log/probe-log.ts';
import { evaluateReached, toUnknownReached } from './evaluators/reached.ts';
import type { RunResult } from './result.ts';
import { computeRunTimes, type RunTimes } from './log/run-times.ts';
import { evaluateRestarts } from './validity/restart-failures.ts';
import { evaluateSettled } from './evaluators/settled.ts';
import { backdateFinalLoss } from './measures/final-loss.ts';
import { buildSignalHistories, type SignalGap } from './log/signal-history.ts';
import { inferLogState, type LogState } from './log/log-state.ts';
import { findMissingRunEvidence } from './validity/missing-evidence.ts';
import { isUsable } from './is-usable.ts';
import { listClaims } from './claims.ts';
import { listFindings, listReadyDetails } from './run-findings.ts';
import { listPassNotes } from './pass-notes.ts';
import { listRandomEffects } from './validity/random-effects.ts';
import { decideRun } from './verdict.ts';
import { explainUnloggedEnd, type UnloggedEnd } from './validity/unlogged-end.ts';
import type { PlannedProbe } from '../../experiment/plan/plan.ts';
import { FLOW_SPREAD_KEY } from '../../plugins/probe/flows/flows.ts';
import { withStepCauses } from './log/step-causes.ts';
import { withWorseMoments } from './worst-case.ts';
import type { HostEvent } from '../../model/events/host-events.ts';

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
  const context = {
    ...(existingContext ?? createCheckContext(run, events, explainUnloggedEnd(host, state))),
    computations: host.filter((event) => event.type === 'computed'),
    worstCase: run.worstCase,
  };
  const { times } = context;
  const assertionChecks = evaluateAssertions(run.plan, events, times);
  const observedChecks = [
    ...assertionChecks,
    ...evaluateCrashes(run.plan, events, times),
    ...run.plan.checks.map((check) => evaluateCheck(check, context)),
    evaluateSettled(run, events, context),
    evaluateRestarts(run.plan, events, times),
  ].filter((check) => check !== null);
  const manualChanges = findManualChanges(run, host);
  const checks = withManualChanges(withWorseMoments(observedChecks, run.worstCase), manualChanges);
  const measures = run.plan.measures.map((planned) => evaluateMeasure(planned, context));
  const missing = findMissingRunEvidence({ run, events, host, state });
  const manualChange = manualChanges.reason;
  const { causes: stepProblems, ...dose } = verifyFaults(run, events, context);
  const isUnknown = missing.axes.has('host');
  const {
    cause: hostCause,
    onlyEndedRun: hostOnlyEndedRun,
    ...hostAxis
  } = evaluateHost({ run, events, host, checks, isUnknown });
  const clean = evaluateCleanup(run, host, events, missing.axes.has('clean'));
  const findings = listFindings({
    run,
    events,
    times,
    checks,
    hostCause,
    hostOnlyEndedRun,
    stepProblems,
    clean,
    missing,
    manualChange,
  });
  const randomEffects = listRandomEffects(run.plan.steps, dose.faults, times);
  const hasUnspreadFlows = events.some((event) => event.type === 'notice' && event.key === FLOW_SPREAD_KEY);
  const lostPaths = host.find((event) => event.type === 'paths-lost')?.what;
  const passNotes = listPassNotes(run, { checks, dose, randomEffects, hasUnspreadFlows, lostPaths });
  const decided = decideRun(listClaims(run.plan, assertionChecks), findings, checks, passNotes);
  // A fault that lasted too long, or a check without data, is probably a consequence of the manual change.
  const shouldBlameManualChange =
    manualChange !== undefined &&
    decided.outcome === 'inconclusive' &&
    decided.claims.find(({ isDecisive }) => isDecisive === true)?.cause !== 'manual-change';
  // A manual change or an invalid run can cause a state that the scenario alone does not reach.
  const isDisturbed = manualChange !== undefined || !isUsable(decided.claims, 'failure');
  const reached = run.plan.reached?.map((entry) =>
    isDisturbed ? toUnknownReached(entry) : evaluateReached(entry, context),
  );
  return {
    ...decided,
    ...(shouldBlameManualChange && { reason: `${manualChange}; ${decided.reason}` }),
    dose,
    host: hostAxis,
    clean,
    unknown: missing.text === '' ? '' : `it is not known ${missing.text}`,
    // The first line of the engine's message is already part of the reason.
    details: [...(times.message ?? '').split('\n').slice(1), ...listReadyDetails(events, decided.reason)],
    checks,
    ...(reached !== undefined && { reached }),
    ...(run.hasOtherSeeds === true && randomEffects.length > 0 && { randomEffects }),
    measures: invalidateShiftedMeasures(measures, manualChanges),
    endNs: times.endNs,
    endReason: times.reason === 'truncated' ? 'cut' : times.reason,
  };
}

/** Builds the signal histories and times of a run. Reports use the same context. */
export function createCheckContext(
  run: Pick<RunFile, 'plan' | 'noFaults'>,
  events: readonly RunEvent[],
  unloggedEnd?: UnloggedEnd,
): CheckContext {
  const observers = new Set(run.plan.observers.map((observer) => observer.id));
  const times = withStepCauses(computeRunTimes(run, events, unloggedEnd), run.plan.steps, events);
  let routing: RoutingLog | undefined;
  const context = withLedgerOutages<CheckContext>({
    histories: buildSignalHistories(
      backdateFinalLoss(run.plan.probes, events, times.endNs),
      observers,
      findPendingResultGaps(run.plan.probes, events, times),
    ),
    times,
    noFaults: run.noFaults,
    nodeNames: new Set(run.plan.topology.nodes.map(({ name }) => name)),
    probes: buildProbeLog(events),
    routing: () => (routing ??= new RoutingLog(run.plan, events, times)),
    sources: listSignalSources(run.plan, events),
    linkDelayNs: sumBy(
      run.plan.topology.links,
      ({ properties: { delayNs = 0, jitterNs = 0 } = {} }) => delayNs + jitterNs,
    ),
    hasOnlySlowLinks: createSlowLinksTest(run.plan.steps, times),
    randomLoss: readRandomLoss(run.plan, times),
    getBackgroundLoss: (atNs, testedSteps) => getBackgroundLoss(run.plan, times, atNs, testedSteps),
    getDirection: (measure) => inferMeasureDirection(measure, run.plan),
  });
  return withOutages(context);
}

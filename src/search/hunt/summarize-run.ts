import { formatFailureSentence } from '../../results/check/explain/failure-sentence.ts';
import { isUsable } from '../../results/check/is-usable.ts';
import { listRoutingTimers } from '../../results/check/log/routing-timers.ts';
import {
  buildSignalHistories,
  getSignalValueAt,
  type SignalHistories,
  type SignalHistory,
} from '../../results/check/log/signal-history.ts';
import type { ClaimResult } from '../../results/check/result.ts';
import { IDLE_ADVICE } from '../../results/check/validity/verify-faults.ts';
import { minOf, unique } from '../../base/collections/lists.ts';
import type { RunEvent } from '../../model/events/events.ts';
import { selectEvents } from '../../model/events/select-events.ts';
import { listAssertionObservers } from '../../experiment/plan/assertion-observers.ts';
import { BUILT_IN_CHECKS } from '../../experiment/plan/checks/built-in-checks.ts';
import { isRunEnd } from '../../experiment/plan/time/earlier-moments.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import type { Report, ReportCheck, ReportSpan } from '../../results/report/report.ts';
import { NS_PER_MS } from '../../input/scenario/units.ts';
import { identifyCrash } from './identify-crash.ts';
import { listCheckedConditions, listDisturbances, measureRecoveries, type Disturbance } from './measure-recoveries.ts';
import type { RunSummary } from './run-summary.ts';
import { getStepId, withoutStepSuffix, type Schedule } from './schedule.ts';
import { traceLogs, traceSignals, type RunLogs } from './trace-run.ts';

export interface RunRecords extends RunLogs {
  readonly report: Report;
  readonly events: readonly RunEvent[];
}

/** @param plan the plan of the user's scenario */
export function summarizeRun(records: RunRecords, schedule: Schedule, plan: Plan): RunSummary {
  const { report, events } = records;
  const { verdict, checks, run } = report;
  const failed = Map.groupBy(
    checks.filter(({ outcome }) => outcome === 'fail'),
    ({ name }) => withoutStepSuffix(name),
  );
  const { claims } = report;
  const decisive = claims.find(({ isDecisive }) => isDecisive === true);
  const histories = buildSignalHistories(events, new Set(plan.observers.map(({ id }) => id)));
  const failedSteps = claims.filter(isFailedStep).flatMap(({ name }) => name ?? []);
  const blamed = verdict.outcome === 'pass' ? [] : [...failedSteps, ...findInterferingSteps(report, histories)];
  // A step that did not work tests nothing, but the checks have still passed under the other steps.
  const hasWorkingStep = schedule.steps.some((_, index) => !failedSteps.includes(getStepId(index)));
  const remaining = hasWorkingStep ? claims.filter((claim) => !isFailedStep(claim)) : claims;
  const passed = isUsable(remaining, 'pass') ? checks.filter(({ outcome }) => outcome === 'pass') : [];
  const hasPassed =
    isUsable(remaining, 'pass') && passed.length === checks.length && report.clean.outcome !== 'not-clean';
  const outagesMs = plan.ready.that.flatMap(
    ({ expression }) => listDisturbances(expression, histories)[0]?.fromMs ?? [],
  );
  const discrete = [...histories.values()].filter(({ declared }) =>
    ['boolean', 'state', 'count'].includes(declared?.valueType ?? ''),
  );
  const steps = schedule.steps.map((_, index) => findStepTimes(report, getStepId(index)));
  return {
    outcome: hasPassed ? 'pass' : verdict.outcome === 'fail' ? 'fail' : 'inconclusive',
    // The user cannot edit a generated step.
    reason: verdict.judgement.replaceAll(`; ${IDLE_ADVICE}`, ''),
    ...(decisive !== undefined && !hasPassed && { cause: toCause(decisive) }),
    isComplete: run.endReason === 'completed',
    labMs: run.durationMs,
    failures: [...failed].map(([check, [first]]) => ({
      check,
      sentence: formatFailureSentence({ ...first!, name: check, observed: first!.observedBrief ?? first!.observed }),
      atMs: first!.violations[0]?.toMs ?? null,
      ...findDecision(first!, plan),
      ...(check === BUILT_IN_CHECKS.crashes.name && identifyCrash(first!, events, schedule, steps)),
    })),
    passedChecks: unique(passed.map(({ name }) => withoutStepSuffix(name))),
    steps,
    blamedSteps: [...schedule.steps.keys()].filter((index) => blamed.includes(getStepId(index))),
    ...(outagesMs.length > 0 && { unhealthyAtMs: minOf(outagesMs) }),
    goals: [
      ...(report.reached ?? []).map(({ name, outcome }) => ({
        name,
        type: 'reached' as const,
        isMet: outcome === 'reached',
      })),
      ...listAssertionGoals(events, plan),
    ],
    recoveries: listCheckedDisturbances(report, plan, histories).map((each) =>
      measureRecoveries({ steps, labMs: run.durationMs }, each),
    ),
    ...traceSignals(discrete),
    logMessages: [...traceLogs(records).keys()],
    ...describeLab(schedule.steps.length === 0 ? events : []),
  };
}

/** Returns whether the claim says that one step did not work as planned. */
function isFailedStep({ about, name, outcome, cause }: ClaimResult): boolean {
  return (about === 'step' || about === 'fault') && name !== undefined && outcome !== 'pass' && cause !== 'no-evidence';
}

/** Returns the steps that changed the lab before a reaction could be observed. */
function findInterferingSteps(report: Report, histories: SignalHistories): readonly string[] {
  // Missing data is never blamed on a step, because it can hide a failure.
  const cutShort = report.checks
    .filter(({ form, outcome }) => (form === 'back' || form === 'eventually') && outcome === 'inconclusive')
    .flatMap(({ signals, window }) =>
      window !== null && signals.every((name) => isKnown(histories.get(name), window)) ? window : [],
    );
  const interfering = report.faults.filter(({ startMs, endMs }) =>
    cutShort.some(({ fromMs, toMs }) =>
      [startMs, endMs].some((atMs) => atMs !== null && fromMs < atMs && atMs <= toMs),
    ),
  );
  return interfering.map(({ step }) => step);
}

/** The first violation decides an invariant without a budget. A crash or a violated assertion is final too. */
function findDecision({ name, form, violations: [first] }: ReportCheck, { checks }: Plan): { decidedAtMs?: number } {
  const planned = checks.find((check) => check.name === name);
  const isInvariant = planned !== undefined && 'during' in planned && !isRunEnd(planned.during.from);
  const hasBudget = planned?.form === 'always' && Object.keys(planned.budget).length > 0;
  const isFinal = isInvariant ? !hasBudget : form === 'settled' && name !== BUILT_IN_CHECKS.settled.name;
  return isFinal && first !== undefined ? { decidedAtMs: first.fromMs } : {};
}

/** Lists the disturbances of each condition in the run's checks. A lasting change is harmless if its check passes. */
function listCheckedDisturbances(report: Report, plan: Plan, histories: SignalHistories): readonly Disturbance[][] {
  return listCheckedConditions(plan).map(({ name, expression }) => {
    const result = report.checks.find((check) => check.name === name);
    const disturbances = result === undefined ? [] : listDisturbances(expression, histories);
    return disturbances.filter(({ toMs }) => toMs < Infinity || result?.outcome !== 'pass');
  });
}

function isKnown(history: SignalHistory | undefined, { fromMs, toMs }: ReportSpan): boolean {
  const changes = (history?.fromNs ?? []).filter((atNs) => atNs > fromMs * NS_PER_MS && atNs <= toMs * NS_PER_MS);
  return [fromMs * NS_PER_MS, ...changes].every((atNs) => getSignalValueAt(history, atNs) !== null);
}

function findStepTimes({ faults }: Report, id: string): RunSummary['steps'][number] {
  const { startMs = null, endMs = null } = faults.find(({ step }) => step === id) ?? {};
  if (startMs === null || endMs === null) return null;
  return { atMs: Math.round(startMs), forMs: Math.max(1, Math.round(endMs - startMs)) };
}

function describeLab(
  events: readonly RunEvent[],
): Pick<RunSummary, 'services' | 'programs' | 'unrestartable' | 'timersMs'> {
  const jobs = selectEvents(events, 'service-exited').filter(({ outcome }) => outcome === 'completed');
  // A fault on a command that only keeps its node alive tests nothing.
  const started = selectEvents(events, 'service-started').filter(
    ({ node, isIdle }) => isIdle !== true && !jobs.some((job) => job.node === node),
  );
  const running = selectEvents(events, 'program-running');
  const toPaths = (programs: typeof running): string[] =>
    unique(programs.map(({ node, program }) => `${node}/${program}`));
  return {
    services: unique(started.map(({ node, service }) => `${node}/${service}`)),
    programs: toPaths(running),
    unrestartable: toPaths(running.filter(({ cannotRestart }) => cannotRestart)),
    timersMs: unique(listRoutingTimers(events).map(({ valueMs }) => valueMs)),
  };
}

function listAssertionGoals(events: readonly RunEvent[], plan: Plan): RunSummary['goals'] {
  const assertions = events.filter((event) => event.type === 'assertion');
  return listAssertionObservers(plan).flatMap(({ id, nodes }) => {
    const required = assertions.filter(
      ({ node, kind }) => nodes.includes(node) && kind !== 'unreachable' && kind !== 'always-or-unreachable',
    );
    return [...Map.groupBy(required, ({ kind, message }) => `${id} ${kind}: ${message}`)].map(([name, group]) => ({
      name,
      type: 'assertion' as const,
      isMet: group.some(({ state }) => state === 'satisfied' || state === 'violated'),
    }));
  });
}

/** A hunt counts all doubts about one check as one cause. */
function toCause({ about, name = '', outcome, cause: tag }: ClaimResult): NonNullable<RunSummary['cause']> {
  if (about !== 'check') return { tag, subject: about };
  const check = withoutStepSuffix(name);
  return outcome === 'inconclusive' ? { undecidedCheck: check } : { tag, subject: check };
}

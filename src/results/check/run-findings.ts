import { listPublishedPorts } from '../../model/topology/container/container-networks.ts';
import { SETUP_HINT_KEY } from '../../model/topology/topology.ts';
import type { RunEvent } from '../../model/events/events.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import { selectEvents } from '../../model/events/select-events.ts';
import { BUILT_IN_CHECKS } from '../../experiment/plan/checks/built-in-checks.ts';
import type { PlannedStep } from '../../experiment/plan/plan.ts';
import { getClaimId } from './claims.ts';
import type { Finding } from './decide.ts';
import { formatFailureSentence } from './explain/failure-sentence.ts';
import { formatList, formatNs } from '../../base/text/format.ts';
import type { EvidenceAxis, MissingRunEvidence } from './validity/missing-evidence.ts';
import type { Cause, CheckResult, CleanupAxis, StepProblem, Verdict } from './result.ts';
import { explainEarlyEnd, type RunTimes } from './log/run-times.ts';
import { withAdvice } from './validity/advice.ts';
import { findSetupFailures, suggestKernel, suggestMayFail } from './validity/setup-failures.ts';
import type { ConditionState } from '../../model/events/step-events.ts';
import { formatUnmetConditions } from './explain/format-condition-state.ts';

const UNSTEADY_CONDITIONS =
  "all conditions were true at the end, but not for as long as 'ready.hold'. On a lossy link, give the probe an 'ok' limit";

export type RunFinding = Finding<Cause>;
type NeverReadyEvent = Extract<RunEvent, { type: 'never-ready' }>;

/** The observations from which the findings of a run are made. */
export interface RunEvidence {
  readonly run: RunFile;
  readonly events: readonly RunEvent[];
  readonly times: RunTimes;
  readonly checks: readonly CheckResult[];
  readonly hostCause: Cause | undefined;
  /** A stall or a kill cuts a run short, but cannot have caused a failure before it. */
  readonly hostOnlyEndedRun: boolean;
  readonly stepProblems: readonly StepProblem[];
  readonly clean: CleanupAxis;
  readonly missing: MissingRunEvidence;
  /** Describes how a user changed the lab, if that may have affected a check. */
  readonly manualChange: string | undefined;
}

const SHOWN: Cause = { type: 'shown', text: '' };

/** Returns the evidence for the claims of `listClaims`. A claim about which the logs say nothing gets no finding. */
export function listFindings(evidence: RunEvidence): readonly RunFinding[] {
  const { times, checks, hostCause, hostOnlyEndedRun, clean, missing } = evidence;
  const findMissing = (axis: EvidenceAxis): Cause | undefined =>
    missing.axes.has(axis) ? { type: 'missing-records', text: `it is not known ${missing.text}` } : undefined;
  const earlyEnd = times.reason === 'completed' ? undefined : { type: times.reason, text: explainEarlyEnd(times) };
  return [
    toFinding('end', 'inconclusive', earlyEnd),
    toFinding('inputs', 'inconclusive', findInputProblem(evidence)),
    ...listCheckFindings(evidence),
    ...listStepFindings(evidence),
    hostCause === undefined
      ? toFinding('host', 'inconclusive', findMissing('host'))
      : toFinding(
          'host',
          hostOnlyEndedRun && checks.some(({ outcome }) => outcome === 'fail') ? 'inconclusive' : 'fail',
          hostCause,
        ),
    toFinding('log', 'fail', findMissing('log')),
    toFinding('log', 'inconclusive', findMissing('checksum')),
    ...listFaultFindings(evidence),
    toFinding('lab', 'fail', findLabProblem(evidence)),
    clean.outcome === 'not-clean'
      ? toFinding('cleanup', 'fail', {
          type: 'left-behind',
          text: `cleanup failed, left behind: ${formatList(clean.left)}`,
        })
      : toFinding('cleanup', 'inconclusive', findMissing('clean')),
  ];
}

/** Returns a finding with this verdict if there is a problem, and otherwise one that passes. */
function toFinding(claim: string, verdict: Verdict, problem: Cause | undefined): RunFinding {
  return problem === undefined
    ? { claim, verdict: 'pass', cause: SHOWN }
    : { claim, verdict, cause: withAdvice(problem) };
}

function findInputProblem({ events, manualChange }: RunEvidence): Cause | undefined {
  const invalid = selectEvents(events, 'notice').find((event) => event.inconclusive === true);
  if (invalid !== undefined) return { type: 'invalid-output', text: invalid.message };
  return manualChange === undefined ? undefined : { type: 'manual-change', text: manualChange };
}

function listCheckFindings({ checks, times }: RunEvidence): readonly RunFinding[] {
  // These checks have a result only if there is something to report. A complete run shows that there is nothing.
  const silent = [BUILT_IN_CHECKS.crashes, BUILT_IN_CHECKS.restarts].filter(
    ({ name }) => times.reason === 'completed' && !checks.some((check) => check.name === name),
  );
  return [
    ...silent.map(({ name }) => toFinding(getClaimId('check', name), 'pass', undefined)),
    ...checks.map((check): RunFinding => {
      const { name, outcome, notes, observed } = check;
      const claim = getClaimId('check', name);
      if (outcome === 'pass') return { claim, verdict: outcome, cause: SHOWN };
      if (outcome === 'known') return { claim, verdict: 'pass', cause: { type: 'expected-failure', text: '' } };
      const cause: Cause =
        outcome === 'fail'
          ? { type: 'violated', text: formatFailureSentence(check) }
          : { type: check.cause ?? 'unavailable', text: `could not evaluate "${name}": ${notes[0] ?? observed}` };
      return { claim, verdict: outcome, cause };
    }),
  ];
}

/** A step passes if it ran, if a guard stopped the timeline before it, or if this is a control run. */
function listStepFindings({ run, events, times }: RunEvidence): readonly RunFinding[] {
  const byStep = Map.groupBy(selectEvents(events, 'skipped', 'triggered'), ({ step }) => step);
  const planned = new Set(run.plan.steps.map(({ id }) => id));
  const unplanned = [...times.skipped].flatMap(([id, reason]) =>
    planned.has(id)
      ? []
      : toFinding('inputs', 'inconclusive', { type: 'skipped', text: `step '${id}' was not injected: ${reason}` }),
  );
  return run.plan.steps
    .flatMap((step) => {
      const claim = getClaimId('step', step.id);
      const stepEvents = byStep.get(step.id) ?? [];
      const skip = stepEvents.find((event) => event.type === 'skipped');
      if (skip !== undefined && skip.guard === undefined) {
        const text = `step '${step.id}' was not injected: ${times.skipped.get(step.id) ?? skip.reason}`;
        return toFinding(claim, 'inconclusive', { type: 'skipped', text });
      }
      const isAccountedFor = run.noFaults || skip !== undefined || times.steps.has(step.id);
      return isAccountedFor ? toFinding(claim, 'inconclusive', findInstantEnd(step, stepEvents, times)) : [];
    })
    .concat(unplanned);
}

/** A step whose `until` condition was true at its start and never became false ends before it can have any effect. */
function findInstantEnd({ id, ends }: PlannedStep, events: readonly RunEvent[], times: RunTimes): Cause | undefined {
  const trigger = events.find((event) => event.type === 'triggered' && event.edge === 'end');
  const { startNs = 0, endNs = null } = times.steps.get(id) ?? {};
  if (trigger?.type !== 'triggered' || ends?.type !== 'condition' || endNs === null) return undefined;
  if (ends.holdNs > (ends.leftoverNs ?? 0) || trigger.since > startNs) return undefined;
  const text = `step '${id}' lasted only ${formatNs(endNs - startNs)}: its end condition ${trigger.text} was already true when it started`;
  return { type: 'ended-at-once', text };
}

function listFaultFindings({ run, times, stepProblems }: RunEvidence): readonly RunFinding[] {
  const planned = new Set(run.plan.steps.map(({ id }) => id));
  const problems = stepProblems.map(({ step, type, text, advice }) => {
    const claim = getClaimId('fault', step !== undefined && planned.has(step) ? step : undefined);
    const prefix = { interference: 'the timeline did not run as planned: ', 'not-undone': 'the fault ' }[
      type as string
    ];
    const verdict = type === 'no-effect' || type === 'unverified' ? 'inconclusive' : 'fail';
    return toFinding(claim, verdict, { type, text: `${prefix ?? ''}${text}`, advice });
  });
  // The measurements of a step are logged when it ends, and the last faults are undone when the run ends.
  const isComplete = times.reason === 'completed';
  const verified = [...planned].filter((id) => isComplete || times.steps.get(id)?.endNs != null);
  const withProblem = new Set(problems.map(({ claim }) => claim));
  const shown = [...verified, ...(times.hasEnd ? [undefined] : [])].map((id) => getClaimId('fault', id));
  return [...problems, ...shown.flatMap((id) => (withProblem.has(id) ? [] : toFinding(id, 'pass', undefined)))];
}

function findLabProblem({ run, events, times }: RunEvidence): Cause | undefined {
  // A broken ledger client explains both a lab that never became ready and a failed check.
  const clientFailure = selectEvents(events, 'store-problem').find((event) => event.scope === 'run');
  if (clientFailure !== undefined) return { type: 'client-failed', text: clientFailure.message };
  const [setupFailure] = findSetupFailures(events, run.plan);
  const setupProblem = setupFailure && `the lab setup was incomplete: ${setupFailure}`;
  const advice = suggestKernel(setupFailure, run.kernel) ?? suggestMayFail(events, run.plan);
  if (times.ready) return setupProblem === undefined ? undefined : { type: 'setup-failed', text: setupProblem, advice };
  const event = selectEvents(events, 'never-ready').at(-1);
  if (event === undefined)
    return { type: 'never-ready', text: [explainEarlyEnd(times), setupProblem ?? []].flat().join('; ') };
  if (setupProblem !== undefined) return { type: 'never-ready', text: setupProblem, advice };
  const notices = selectEvents(events, 'notice');
  const rejections = notices
    .filter(({ isRejected }) => isRejected)
    .map(({ node = '', message }) => `${node}: ${message.trim().replaceAll('\n', '; ')}`);
  const hints = notices.flatMap(({ key, message }) => (key === SETUP_HINT_KEY ? message : []));
  const causes =
    event.crash === undefined
      ? [...rejections.slice(0, 1), ...describeUnmetConditions(event), ...hints, ...explainClosedPorts(run, events)]
      : [event.crash, ...hints];
  const problem = event.wasReady ? 'the lab did not stay ready before the first step' : 'the lab never became ready';
  return { type: 'never-ready', text: `${problem}: ${causes.join('; ')}` };
}

/** The problems of the daemons come first. They replace the symptoms, which `listReadyDetails` still gives. */
function describeUnmetConditions({ causes = [], conditions }: NeverReadyEvent): readonly string[] {
  if (causes.length === 0) return [explainNeverReady(conditions)];
  return [...causes, explainNeverReady(conditions.map(({ because: _, ...state }) => state))];
}

/** Lab files often publish a port that the service does not use. */
function explainClosedPorts({ plan }: RunFile, events: readonly RunEvent[]): readonly string[] {
  const conditions = events.findLast((event) => event.type === 'never-ready')?.conditions ?? [];
  return plan.probes.flatMap(({ id, kind, params }) => {
    if (kind !== 'tcp' || !conditions.some(({ text, value }) => text === `${id}.ok` && value === false)) return [];
    const { from, port } = params as { readonly from: string; readonly port?: number };
    const found = listPublishedPorts(plan.topology).find(({ host, hostPort }) => host === from && hostPort === port);
    if (found === undefined) return [];
    return `if ${found.node} should listen on port ${found.port} of its network address, see its log. Otherwise remove ${id} from the scenario`;
  });
}

/** Returns the unmet `ready` conditions and the problems of the daemons, unless the reason for the result has them. */
export function listReadyDetails(events: readonly RunEvent[], reason: string): readonly string[] {
  const label = (prefix: string, texts: readonly string[] = []): readonly string[] =>
    texts.flatMap((text) => (reason.includes(text) ? [] : `${prefix}: ${text}`));
  return selectEvents(events, 'never-ready').flatMap((event) => [
    ...label('Not ready', [explainNeverReady(event.conditions)]),
    ...label('Also found', [...(event.causes ?? []), ...(event.otherProblems ?? [])]),
  ]);
}

function explainNeverReady(conditions: readonly ConditionState[]): string {
  return formatUnmetConditions(conditions) || UNSTEADY_CONDITIONS;
}

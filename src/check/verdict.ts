import { unique } from '../collections/lists.ts';
import type { RunEvent } from '../events/events.ts';
import { findSetupFailures } from './setup-failures.ts';
import { formatFailureSentence } from './failure-sentence.ts';
import { formatConditionState } from './format-condition-state.ts';
import type { CheckResult, VerificationAxis, HostAxis, RunResult, VerdictAxis } from './result.ts';
import type { RunTimes } from './run-times.ts';
import type { MissingRunEvidence } from './missing-evidence.ts';
import { formatCount, formatList } from './format.ts';

/**
 * Combines the results of the checks. It ignores fault verification, host problems and cleanup.
 * @param invariants The checks that must pass in any lab, even if it is incomplete or never becomes ready.
 */
export function evaluateVerdict(
  checks: readonly CheckResult[],
  events: readonly RunEvent[],
  times: RunTimes,
  invariants: readonly CheckResult[] = [],
): VerdictAxis {
  const [setupFailure] = findSetupFailures(events);
  const setupProblem = setupFailure === undefined ? '' : `the lab setup was incomplete: ${setupFailure}`;
  // A broken ledger client explains both a lab that never became ready and a failed check.
  const clientFailure = events.find((event) => event.type === 'store-problem' && event.scope === 'run');
  const readyProblem = times.ready ? '' : explainNeverReady(events, times);
  const labProblem =
    clientFailure?.type === 'store-problem'
      ? clientFailure.message
      : [readyProblem, setupProblem].filter((text) => text !== '').join('; ');
  // A check that fails in an incomplete lab may pass in the intended one.
  const failed = (labProblem === '' ? checks : invariants).filter((check) => check.outcome === 'fail');
  const first = failed[0];
  if (first !== undefined) {
    const more = failed.length - 1;
    const rest = more === 0 ? '' : `. ${formatCount(more, 'more check')} failed`;
    const context = labProblem === '' ? '' : `. Also, ${labProblem}`;
    return { outcome: 'fail', reason: `${formatFailureSentence(first)}${rest}${context}` };
  }
  if (labProblem !== '') return inconclusive(labProblem);
  if (times.reason !== 'completed') return inconclusive(explainEarlyEnd(times));
  const unusable = events.find((event) => event.type === 'notice' && event.inconclusive === true);
  if (unusable?.type === 'notice') return inconclusive(unusable.message);
  const undecided = checks.find((check) => check.outcome === 'inconclusive');
  if (undecided !== undefined) {
    return inconclusive(`could not evaluate "${undecided.name}": ${undecided.notes[0] ?? undecided.observed}`);
  }
  const skipped = events.find((event) => event.type === 'skipped' && event.guard === undefined);
  if (skipped?.type === 'skipped') {
    const cause = times.skipped.get(skipped.step) ?? skipped.reason;
    return inconclusive(`step '${skipped.step}' was not injected: ${cause}`);
  }
  return { outcome: 'pass', reason: formatPassReason(checks) };
}

/**
 * The independent parts of a run's result: the checks (`verdict`), fault verification (`dose`), host speed and cleanup.
 */
interface ResultAxes extends Pick<RunResult, 'verdict' | 'dose' | 'host' | 'clean'> {
  /** The evidence that a pass needs and the logs lack. */
  readonly unknown: MissingRunEvidence;
}

/**
 * Combines the parts of a result into one outcome. A failed cleanup has the highest priority, because it affects later
 * runs. Next is a run that a host problem or a failed fault verification made invalid, because chaos itself may have
 * caused its violations. Then come fail, inconclusive and pass.
 */
export function combineOutcomes({
  unknown,
  verdict,
  dose,
  host,
  clean,
}: ResultAxes): Pick<RunResult, 'outcome' | 'reason'> {
  if (clean.outcome === 'not-clean') {
    return {
      outcome: 'not-clean',
      reason: `cleanup failed, left behind: ${formatList(clean.left)}`,
    };
  }
  if (host.outcome === 'spoiled') return inconclusive(formatHostReason(host));
  if (unknown.axes.has('log')) return inconclusive(`it is not known ${unknown.text}`);
  if (dose.outcome === 'not-delivered') return inconclusive(formatVerificationReason(dose));
  if (verdict.outcome !== 'pass') return verdict;
  // Missing evidence prevents a pass if it could hide a problem.
  const [verificationProblem] = dose.outcome === 'unknown' ? dose.problems : [];
  const missingEvidence = verificationProblem ?? (unknown.text === '' ? '' : `it is not known ${unknown.text}`);
  if (missingEvidence !== '') return inconclusive(`${verdict.reason}, but ${missingEvidence}`);
  return { outcome: 'pass', reason: verdict.reason + describeIdleFaults(dose) };
}

function inconclusive(reason: string): VerdictAxis {
  return { outcome: 'inconclusive', reason };
}

/** Matches host problems that are not about its speed. */
const NON_SPEED_PROBLEM_PATTERN = /^(?:out of memory|the run was killed|the system clock|lab time stalled)/u;

function formatHostReason({ problems: [problem = ''], byLab }: HostAxis): string {
  if (NON_SPEED_PROBLEM_PATTERN.test(problem)) return problem;
  return `${byLab ? 'the lab overloaded the host' : 'the host was too slow'}: ${problem}`;
}

/** Matches the problems from `findInterferences`, which are not about a fault. */
const INTERFERENCE_PATTERN = /^(?:guard|action) '/u;

function formatVerificationReason({ problems: [problem = ''] }: VerificationAxis): string {
  if (INTERFERENCE_PATTERN.test(problem)) return `the timeline did not run as planned: ${problem}`;
  // An undo that fails at the end of the run belongs to no step. All other problems start with their step.
  return problem.startsWith('could not be undone') ? `the fault ${problem}` : problem;
}

/**
 * Describes the steps that were active but had no effect, because the link was idle or its traffic stayed below the
 * rate limit.
 */
function describeIdleFaults({ idle, faults }: VerificationAxis): string {
  const formatSteps = (steps: readonly string[]): string => formatList(unique(steps).map((step) => `'${step}'`));
  const belowLimit = faults.filter(
    ({ step, doses }) =>
      !idle.includes(step) &&
      doses.length > 0 &&
      doses.every(({ judged }) => judged === 'not-reached' || judged === 'nothing-met-it'),
  );
  return [
    ...(idle.length === 0 ? [] : [`; no traffic hit the fault in ${formatSteps(idle)}`]),
    ...(belowLimit.length === 0
      ? []
      : [`; traffic stayed below the rate limit in ${formatSteps(belowLimit.map(({ step }) => step))}`]),
  ].join('');
}

function explainNeverReady(events: readonly RunEvent[], times: RunTimes): string {
  const neverReadyEvent = events.findLast((event) => event.type === 'never-ready');
  if (neverReadyEvent === undefined) return explainEarlyEnd(times);
  const unmet = neverReadyEvent.conditions.filter((condition) => condition.value !== true);
  const detail =
    unmet.length > 0
      ? unmet.map(formatConditionState).join('; ')
      : 'all conditions were true at the end, but not for long enough';
  return `the lab never became ready: ${detail}`;
}

export function explainEarlyEnd({ reason, message, hasEnd, ready }: RunTimes): string {
  if (!hasEnd && message !== null) return message;
  const detail = message === null || message === reason ? '' : `: ${message.split('\n')[0] ?? ''}`;
  switch (reason) {
    case 'interrupted':
      return `the run was interrupted${detail}`;
    case 'lab-failed':
      return ready ? `the lab failed${detail}` : `the lab could not be started${detail}`;
    case 'stalled':
      return `lab time stalled${detail}`;
    case 'bug':
      return `internal error in chaos${detail}`;
    case 'truncated':
    case 'never-ready':
    case 'completed':
      return `the run ended early${detail}`;
    default:
      return reason satisfies never;
  }
}

function formatPassReason(checks: readonly CheckResult[]): string {
  if (checks.length === 0) return 'the scenario has no checks';
  const expectedFailures = checks.filter((check) => check.outcome === 'known');
  const total = formatCount(checks.length, 'check');
  if (expectedFailures.length === 0) return `${[total, 'both checks'][checks.length - 1] ?? `all ${total}`} passed`;
  const passed = `${checks.length - expectedFailures.length} of ${total} passed`;
  return `${passed}, ${formatCount(expectedFailures.length, 'expected failure')}${formatExpectedFailures(expectedFailures)}`;
}

/** Formats the part of a passing result that names its expected failures: `: "a" and "b"`. */
export function formatExpectedFailures(checks: readonly Pick<CheckResult, 'name' | 'outcome'>[]): string {
  const names = checks.filter(({ outcome }) => outcome === 'known').map(({ name }) => `"${name}"`);
  return names.length === 0 ? '' : `: ${formatList(names)}`;
}

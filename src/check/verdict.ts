import type { RunEvent } from '../record/events.ts';
import { failedCommands } from './failed-lab.ts';
import { failureSentence } from './failure-sentence.ts';
import { conditionText } from './conditions-text.ts';
import type {
  CheckResult,
  CleanAxis,
  DoseAxis,
  HostAxis,
  Outcome,
  RunResult,
  VerdictAxis,
} from './result.ts';
import type { RunTimes } from './run-times.ts';
import type { Unknown } from './unknown.ts';
import { countText, listText } from './words.ts';

/** What the checks say, apart from dose, host and cleanliness. */
export function judgeVerdict(
  checks: readonly CheckResult[],
  events: readonly RunEvent[],
  times: RunTimes,
): VerdictAxis {
  const [missing] = failedCommands(events);
  const otherLab = missing === undefined ? '' : `the lab setup was incomplete: ${missing}`;
  if (!times.ready) {
    const reason = [neverReady(events, times), otherLab].filter((text) => text !== '').join('; ');
    return { outcome: 'inconclusive', reason };
  }
  // what is violated in another lab may hold in the one that was meant
  if (otherLab !== '') return { outcome: 'inconclusive', reason: otherLab };
  const failed = checks.filter((check) => check.outcome === 'fail');
  const first = failed[0];
  if (first !== undefined) {
    const more = failed.length - 1;
    const rest = more === 0 ? '' : `. ${countText(more, 'more check')} failed`;
    return { outcome: 'fail', reason: `${failureSentence(first)}${rest}` };
  }
  if (times.reason !== 'completed') {
    return { outcome: 'inconclusive', reason: notCompleted(times) };
  }
  const unsure = checks.find((check) => check.outcome === 'inconclusive');
  if (unsure !== undefined) {
    const why = unsure.notes[0] ?? unsure.observed;
    return { outcome: 'inconclusive', reason: `could not evaluate "${unsure.name}": ${why}` };
  }
  const skipped = events.find((event) => {
    return event.type === 'skipped' && event.guard === undefined;
  });
  if (skipped?.type === 'skipped') {
    const why = times.skipped.get(skipped.step) ?? skipped.reason;
    return { outcome: 'inconclusive', reason: `step '${skipped.step}' was not injected: ${why}` };
  }
  return { outcome: 'pass', reason: passReason(checks) };
}

interface Axes {
  /** what a good verdict needs to know and nobody does */
  readonly unknown: Unknown;
  readonly verdict: VerdictAxis;
  readonly dose: DoseAxis;
  readonly host: HostAxis;
  readonly clean: CleanAxis;
}

/**
 * The one ordered function: a machine left dirty first (it spoils the runs that come after), then a run that the host
 * or the dose has spoiled (its violations may be ours), then violated, not known, held.
 */
export function outcomeOf({
  unknown,
  verdict,
  dose,
  host,
  clean,
}: Axes): Pick<RunResult, 'outcome' | 'reason'> {
  if (clean.outcome === 'not-clean') {
    return { outcome: 'not-clean', reason: `cleanup failed, left behind: ${listText(clean.left)}` };
  }
  if (host.outcome === 'spoiled') {
    return { outcome: 'inconclusive', reason: hostReason(host) };
  }
  if (unknown.axes.has('log')) {
    return { outcome: 'inconclusive', reason: `it is not known ${unknown.text}` };
  }
  if (dose.outcome === 'not-delivered') {
    return {
      outcome: 'inconclusive',
      reason: doseReason(dose),
    };
  }
  if (verdict.outcome !== 'pass') {
    return { outcome: verdict.outcome satisfies Outcome, reason: verdict.reason };
  }
  // what would keep it from being a pass, and is not known, does
  const [notCounted] = dose.outcome === 'unknown' ? dose.problems : [];
  const open = notCounted ?? (unknown.text === '' ? '' : `it is not known ${unknown.text}`);
  if (open !== '') return { outcome: 'inconclusive', reason: `${verdict.reason}, but ${open}` };
  return { outcome: 'pass', reason: verdict.reason + unfeltText(dose) };
}

/** Host problems that have nothing to do with its speed. */
const NOT_SLOWNESS = /^(?:out of memory|the run was killed|the system clock|lab time stalled)/u;

function hostReason({ problems: [problem = ''], byLab }: HostAxis): string {
  if (NOT_SLOWNESS.test(problem)) return problem;
  return `${byLab ? 'the lab overloaded the host' : 'the host was too slow'}: ${problem}`;
}

/** Problems from interference.ts, which are not about a fault. */
const INTERFERENCE = /^(?:guard|action) '/u;

function doseReason({ problems: [problem = ''] }: DoseAxis): string {
  return INTERFERENCE.test(problem)
    ? `the timeline did not run as planned: ${problem}`
    : `the fault did not have the configured effect: ${problem}`;
}

/** Steps that were in force, and that nobody can have felt: of a wire that nobody used, or used for less than was left of it. */
function unfeltText({ idle, faults }: DoseAxis): string {
  const named = (steps: readonly string[]): string =>
    listText([...new Set(steps)].map((step) => `'${step}'`));
  const spare = faults.filter(
    ({ step, doses }) =>
      !idle.includes(step) &&
      doses.length > 0 &&
      doses.every(({ judged }) => judged === 'not-reached' || judged === 'nothing-met-it'),
  );
  return [
    ...(idle.length === 0 ? [] : [`; no traffic hit the fault in ${named(idle)}`]),
    ...(spare.length === 0
      ? []
      : [`; traffic stayed below the rate limit in ${named(spare.map(({ step }) => step))}`]),
  ].join('');
}

function neverReady(events: readonly RunEvent[], times: RunTimes): string {
  const said = events.findLast((event) => event.type === 'never-ready');
  if (said?.type !== 'never-ready') return notCompleted(times);
  const unmet = said.conditions.filter((condition) => condition.value !== true);
  const what = unmet.length > 0 ? unmet : said.conditions;
  const which =
    unmet.length > 0
      ? what.map(conditionText).join('; ')
      : 'all conditions were true at the end, but not for long enough';
  return `the lab never became ready: ${which}`;
}

function notCompleted({ reason, message, hasEnd, ready }: RunTimes): string {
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

function passReason(checks: readonly CheckResult[]): string {
  if (checks.length === 0) return 'the scenario has no checks';
  const known = checks.filter((check) => check.outcome === 'known');
  const total = countText(checks.length, 'check');
  if (known.length === 0)
    return `${[total, 'both checks'][checks.length - 1] ?? `all ${total}`} passed`;
  const passed = `${String(checks.length - known.length)} of ${total} passed`;
  return `${passed}, ${countText(known.length, 'expected failure')}${expectedFailureNames(known)}`;
}

/** The part of a passing result that names its expected failures: `: "a" and "b"`. */
export function expectedFailureNames(
  checks: readonly Pick<CheckResult, 'name' | 'outcome'>[],
): string {
  const names = checks.filter(({ outcome }) => outcome === 'known').map(({ name }) => `"${name}"`);
  return names.length === 0 ? '' : `: ${listText(names)}`;
}

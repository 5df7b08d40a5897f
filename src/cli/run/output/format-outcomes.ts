import { groupBy } from '../../../collections/group-by.ts';
import { formatCount } from '../../../check/format.ts';
import { formatRunHeadline } from '../../../report/terminal-summary.ts';
import { sanitizeStrings } from '../../../report/sanitize-strings.ts';
import { findReportPath, shortenPath } from '../../../runner/run-directory.ts';
import type { FinishedRun } from '../../../runner/run.ts';
import type { Io } from '../../io.ts';
import { firstErrorLine, type RejectedScenario } from '../batch/rejected-scenario.ts';
import { formatOutcomeWord } from './print-report.ts';
import type { PlannedRunOutcome } from '../batch/run-queue.ts';

/** The outcomes of all planned runs, and the scenarios that were rejected. */
export interface BatchResults {
  readonly outcomes: readonly PlannedRunOutcome[];
  readonly rejected: readonly RejectedScenario[];
}

/**
 * If more runs than this did not pass, their failed checks are not listed. Each run gets only a headline and its report
 * path.
 */
const MAX_DETAILED_RUNS = 5;
const MAX_LISTED_CHECKS = 3;

/**
 * Lists the runs that need attention: first those that did not run, then those that did not pass, with their report
 * paths.
 */
export function formatProblemRuns({ outcomes, rejected }: BatchResults, io: Io): string {
  const problemOutcomes = outcomes.filter((outcome) => !isPass(outcome));
  const notRun = problemOutcomes.filter(({ finished }) => finished === undefined);
  const finishedProblems = problemOutcomes.flatMap((outcome) =>
    outcome.finished === undefined ? [] : [{ ...outcome, ran: outcome.finished }],
  );
  const isShort = finishedProblems.length > MAX_DETAILED_RUNS;
  return [
    ...rejected.map(({ file, errorOutput }) => `NOT RUN  ${file}  ${firstErrorLine(errorOutput)}`),
    ...formatNotRun(notRun),
    ...finishedProblems.flatMap(({ plannedRun, ran: run, note }) =>
      formatRun(plannedRun.label, run, note, { isShort, io }),
    ),
  ].join('\n');
}

function isPass({ finished, note, reuseNote }: PlannedRunOutcome): boolean {
  const isComplete = note === '' || reuseNote !== undefined;
  return finished?.report.verdict.outcome === 'pass' && finished.bug === null && isComplete;
}

/** Formats the runs that have no result. Runs with the same reason share one line. */
function formatNotRun(notRun: readonly PlannedRunOutcome[]): readonly string[] {
  const reasonFor = ({ note, errorOutput = '' }: PlannedRunOutcome): string =>
    errorOutput === '' ? note : `${note}: ${firstErrorLine(errorOutput)}`;
  return [...groupBy(notRun, reasonFor)].map(([reason, group]) => {
    const [first] = group;
    const label = group.length === 1 ? (first?.plannedRun.label ?? '') : formatCount(group.length, 'run');
    return `NOT RUN  ${label}  ${reason}`;
  });
}

/** Avoids nested parentheses: `kept from a batch (started …)` becomes `(kept from a batch, started …)`. */
function formatNote(note: string): string {
  return note === '' ? '' : ` (${note.replace(/ \(([^()]*)\)$/u, ', $1')})`;
}

function formatRun(
  label: string,
  { report: rawReport, directory }: FinishedRun,
  note: string,
  { isShort, io }: { readonly isShort: boolean; readonly io: Io },
): readonly string[] {
  const report = sanitizeStrings(rawReport);
  const failed = report.checks.filter(({ outcome }) => outcome === 'fail');
  const omittedCount = failed.length - MAX_LISTED_CHECKS;
  return [
    `${formatOutcomeWord(report)}  ${label}  ${formatRunHeadline(report)}${formatNote(note)}`,
    ...(isShort ? [] : failed.slice(0, MAX_LISTED_CHECKS)).map(({ name, observed }) => `      ✗  ${name}: ${observed}`),
    ...(isShort || omittedCount <= 0 ? [] : [`      and ${formatCount(omittedCount, 'more check')}`]),
    `      ${shortenPath(findReportPath(directory), io.cwd)}`,
  ];
}

/** Formats the number of passed runs, and lists the runs that were kept from an interrupted batch. */
export function formatPassedSummary({ outcomes, rejected }: BatchResults): string {
  const passed = outcomes.filter(isPass);
  const reused = outcomes.filter((outcome) => outcome.reuseNote !== undefined);
  const allPassed = passed.length === outcomes.length + rejected.length;
  const count = String(passed.length);
  return [
    passed.length === 0
      ? ''
      : allPassed
        ? `${passed.length === 2 ? 'Both' : `All ${count}`} runs passed.`
        : `${count} of ${formatCount(outcomes.length + rejected.length, 'run')} passed.`,
    ...reused.map(({ plannedRun, reuseNote: reason = '' }) => `${plannedRun.label}  ${reason}`),
  ]
    .filter((line) => line !== '')
    .join('\n');
}

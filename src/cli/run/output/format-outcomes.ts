import { groupBy } from '../../../collections/group-by.ts';
import { formatCount } from '../../../check/format.ts';
import { formatRunHeadline } from '../../../report/terminal-summary.ts';
import { sanitizeStrings } from '../../../report/sanitize-strings.ts';
import { findReportPath, shortenPath } from '../../../runner/run-directory.ts';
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
  const isShort = problemOutcomes.length - notRun.length > MAX_DETAILED_RUNS;
  return [
    ...rejected.map(({ file, errorOutput }) => `NOT RUN  ${file}  ${firstErrorLine(errorOutput)}`),
    ...formatNotRun(notRun),
    ...problemOutcomes.flatMap((outcome) => formatFinishedRun(outcome, isShort, io)),
  ].join('\n');
}

function isPass({ finished, note, reuseNote }: PlannedRunOutcome): boolean {
  const isComplete = note === '' || reuseNote !== undefined;
  return finished?.report.verdict.outcome === 'pass' && finished.internalErrorLog === null && isComplete;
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

/** Returns no lines for a run without a result. */
function formatFinishedRun(
  { plannedRun: { label }, finished, note }: PlannedRunOutcome,
  isShort: boolean,
  io: Io,
): readonly string[] {
  if (finished === undefined) return [];
  const report = sanitizeStrings(finished.report);
  const failed = report.checks.filter(({ outcome }) => outcome === 'fail');
  const omittedCount = failed.length - MAX_LISTED_CHECKS;
  return [
    `${formatOutcomeWord(report)}  ${label}  ${formatRunHeadline(report)}${formatNote(note)}`,
    ...(isShort ? [] : failed.slice(0, MAX_LISTED_CHECKS)).map(({ name, observed }) => `      ✗  ${name}: ${observed}`),
    ...(isShort || omittedCount <= 0 ? [] : [`      and ${formatCount(omittedCount, 'more check')}`]),
    `      ${shortenPath(findReportPath(finished.directory), io.cwd)}`,
  ];
}

/** Formats the number of passed runs, and lists the runs that were kept from an interrupted batch. */
export function formatPassedSummary({ outcomes, rejected }: BatchResults): string {
  const passedCount = outcomes.filter(isPass).length;
  const passedLines = passedCount === 0 ? [] : [formatPassedCount(passedCount, outcomes.length + rejected.length)];
  const reusedLines = outcomes.flatMap(({ plannedRun, reuseNote }) =>
    reuseNote === undefined ? [] : [`${plannedRun.label}  ${reuseNote}`],
  );
  return [...passedLines, ...reusedLines].join('\n');
}

function formatPassedCount(passedCount: number, totalCount: number): string {
  if (passedCount < totalCount) return `${passedCount} of ${formatCount(totalCount, 'run')} passed.`;
  return passedCount === 2 ? 'Both runs passed.' : `All ${passedCount} runs passed.`;
}

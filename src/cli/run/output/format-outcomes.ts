import { formatCount, formatList } from '../../../base/text/format.ts';
import { summarizePassNotes } from '../../../results/check/pass-notes.ts';
import { describeBaselineComparison } from '../../../results/report/baseline/format-baseline-comparison.ts';
import { countBatchChecks, listBatchChecks, summarizeBatchChecks } from '../../../results/report/batch/batch-checks.ts';
import { namesFile, type BatchEntry, type BatchProblem } from '../../../results/report/batch/batch-problems.ts';
import { createCauseShortener } from '../../../results/report/batch/repeated-causes.ts';
import { OUTCOME_LABELS } from '../../../results/report/format-values.ts';
import { formatHeadlineWithChecks, formatRunHeadline } from '../../../results/report/run-headline.ts';
import { sanitizeStrings } from '../../../results/report/sanitize-strings.ts';
import { formatAddress, type BatchPages } from '../../../results/report/batch/batch-pages.ts';
import type { DecidedBatch } from '../../../orchestration/batch/decision/decide-batch.ts';
import {
  listFinished,
  type BatchResults,
  type FinishedOutcome,
} from '../../../orchestration/batch/decision/outcomes.ts';
import { formatOutcomeWord } from './print-report.ts';
import { renderTerminal } from '../../../results/report/document/terminal.ts';

/**
 * If more runs than this did not pass, their failed checks are only named. Each run gets only a headline and its report
 * path.
 */
const MAX_DETAILED_RUNS = 5;
const MAX_LISTED_CHECKS = 3;
/** The dashboard and the tables list all runs. */
const MAX_LISTED_RUNS = 100;

/** Lists the runs of each problem with their report paths. The runs without a result come first. */
export function formatProblemRuns(problems: readonly BatchProblem[], pages: BatchPages): string {
  const entries = problems.flatMap(({ causes }) => causes.flat());
  const finished = entries.filter(({ report }) => report !== undefined);
  const isShort = finished.length > MAX_DETAILED_RUNS;
  const shorten = createCauseShortener();
  return [
    ...formatNotRun(entries.filter(({ report }) => report === undefined)),
    ...formatFirstRuns(finished, 'that did not pass', (entry) => formatFinishedRun(entry, isShort, shorten, pages)),
  ].join('\n');
}

function formatFirstRuns<Run>(
  runs: readonly Run[],
  description: string,
  format: (run: Run) => readonly string[],
): readonly string[] {
  const omittedCount = runs.length - MAX_LISTED_RUNS;
  const rest = omittedCount > 0 ? [`and ${formatCount(omittedCount, 'more run')} ${description}`] : [];
  return [...runs.slice(0, MAX_LISTED_RUNS).flatMap(format), ...rest];
}

/** Formats the runs that have no result. Runs with the same reason share one line. */
function formatNotRun(entries: readonly BatchEntry[]): readonly string[] {
  return [...Map.groupBy(entries, ({ note, seed, label }) => (seed === undefined ? label : note)).values()].map(
    (group) => {
      const { label, note = '' } = group[0]!;
      if (group.length > 1) return `NOT RUN  ${formatCount(group.length, 'run')}  ${note}`;
      return namesFile(label, note) ? `NOT RUN  ${note}` : `NOT RUN  ${label}  ${note}`;
    },
  );
}

function formatFinishedRun(
  { label, directory, note, readReport }: BatchEntry,
  isShort: boolean,
  shorten: ReturnType<typeof createCauseShortener>,
  pages: BatchPages,
): readonly string[] {
  const report = sanitizeStrings(readReport!());
  const headline = shorten(label, report.run, isShort ? formatHeadlineWithChecks(report) : formatRunHeadline(report));
  const failed = report.checks.filter(({ outcome }) => outcome === 'fail');
  const omittedCount = failed.length - MAX_LISTED_CHECKS;
  return [
    `${formatOutcomeWord(report)}  ${label}  ${headline}${note === undefined || headline.includes(note) ? '' : ` (${note})`}`,
    ...(isShort ? [] : failed.slice(0, MAX_LISTED_CHECKS)).map(({ name, observed }) => `      ✗  ${name}: ${observed}`),
    ...(isShort || omittedCount <= 0 ? [] : [`      and ${formatCount(omittedCount, 'more check')}`]),
    `      ${formatAddress(pages.locateRun(directory!))}`,
  ];
}

/** Repeats the notes of the runs that have tested less than it seems, because `--quiet` prints no line for a pass. */
export function formatPassNotes({ outcomes }: BatchResults): string {
  const passed = listFinished(outcomes).filter(({ outcome }) => outcome === 'pass');
  const notes = passed.map(({ run, readReport }) => ({ label: run.label, passNotes: readReport().verdict.passNotes }));
  return summarizePassNotes(sanitizeStrings(notes))
    .map((note) => `note: ${note}`)
    .join('\n');
}

/** Formats the results that belong to several runs: the comparisons, the `reached` entries and the gate. */
export function formatBatchChecks({ comparisons, checks }: DecidedBatch): string {
  return renderTerminal({
    blocks: [...comparisons.map(describeBaselineComparison), listBatchChecks(checks)],
  }).trimEnd();
}

/**
 * Formats the last result line, and lists the runs that were kept from an interrupted batch. If the command did not
 * pass, the line starts with its outcome, because the lines before it can be passes.
 */
export function formatPassedSummary({ outcomes, rejected, checks, verdict }: DecidedBatch): string {
  const finished = listFinished(outcomes);
  const passedCount = finished.filter(({ outcome }) => outcome === 'pass').length;
  const problems = summarizeBatchChecks(checks);
  const label = verdict === 'pass' ? '' : `${OUTCOME_LABELS[verdict].toUpperCase()}  `;
  const totalCount = outcomes.length + rejected.length;
  const count = formatPassedCount(passedCount, totalCount);
  const ending = problems === '' ? '.' : `, ${passedCount > 0 ? 'but' : 'and'} ${problems}.`;
  const allProblems = [...listRunProblems(finished, totalCount), ...countBatchChecks(checks)];
  const isMixed = passedCount > 0 && passedCount < totalCount;
  const text = isMixed ? `${formatList(allProblems)}. ${count}.` : `${count}${ending}`;
  const passedLines = finished.length === 0 ? [] : [`${label}${text}`];
  const reused = finished.filter(({ reuseNote }) => reuseNote !== undefined);
  const reusedLines = formatFirstRuns(reused, 'from an interrupted batch', ({ run, reuseNote = '' }) => [
    `${run.label}  ${reuseNote}`,
  ]);
  return [...passedLines, ...reusedLines].join('\n');
}

/** Returns, for example, '1 run failed' and '2 runs are inconclusive'. */
function listRunProblems(finished: readonly FinishedOutcome[], totalCount: number): readonly string[] {
  const count = (outcome: FinishedOutcome['outcome']): number =>
    finished.filter((run) => run.outcome === outcome).length;
  const counts = [
    [count('fail'), 'run failed', 'runs failed'],
    [count('not-clean'), 'cleanup failed', 'cleanups failed'],
    [count('inconclusive'), 'run is inconclusive', 'runs are inconclusive'],
    [totalCount - finished.length, 'run has no result', 'runs have no result'],
  ] as const;
  return counts.flatMap(([number, one, many]) => (number === 0 ? [] : formatCount(number, one, many)));
}

function formatPassedCount(passedCount: number, totalCount: number): string {
  if (passedCount === 0) return totalCount === 1 ? 'The run did not pass' : 'No run passed';
  if (passedCount < totalCount) return `${passedCount} of ${formatCount(totalCount, 'run')} passed`;
  if (passedCount === 1) return 'The run passed';
  return passedCount === 2 ? 'Both runs passed' : `All ${passedCount} runs passed`;
}

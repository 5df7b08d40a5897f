import { formatCount, formatList } from '../../../base/text/format.ts';
import { summarizePassNotes } from '../../check/pass-notes.ts';
import type { Verdict } from '../../check/result.ts';
import type { BaselineComparison } from '../baseline/baseline-comparison.ts';
import { describeBaselineComparison } from '../baseline/format-baseline-comparison.ts';
import {
  describeAdvice,
  formatCheckResult,
  summarizeBatchChecks,
  tabulateBatchChecks,
  type BatchCheck,
} from './batch-checks.ts';
import { OUTCOME_COUNT_LABELS } from '../format-values.ts';
import { createCauseShortener } from './repeated-causes.ts';
import { badge, code, group, link, list, paragraph, section, table } from '../document/document.ts';
import type { Block, DocumentItem, Inline } from '../document/document.ts';
import { MAX_SUMMARY_BYTES, renderMarkdown } from '../document/markdown.ts';
import {
  formatCause,
  formatCauseOfRuns,
  getEntryOutcome,
  listBatchProblems,
  OUTCOMES_BY_PRIORITY,
} from './batch-problems.ts';
import type { BatchEntry, BatchEntryOutcome, BatchProblem } from './batch-problems.ts';
import type { BatchPages, PageAddress } from './batch-pages.ts';

/** The results that belong to the whole batch. */
interface BatchOverview {
  readonly verdict: Verdict;
  readonly checks: readonly BatchCheck[];
  readonly comparisons: readonly BaselineComparison[];
}

const HEADLINE_LABELS = { ...OUTCOME_COUNT_LABELS, 'not-run': 'could not run' };
/** The tables list the rest. */
const MAX_PROBLEMS = 30;
const MAX_CAUSES = 5;

/**
 * Renders a Markdown summary of a batch, for a CI job. It starts with the problems and their causes. The tables of all
 * checks and runs follow.
 * @param maxBytes the size limit. GitHub discards a summary that is larger than 1 MiB.
 */
export function renderBatchMarkdown(
  entries: readonly BatchEntry[],
  { verdict, checks, comparisons }: BatchOverview,
  pages: BatchPages,
  maxBytes: number = MAX_SUMMARY_BYTES,
): string {
  const problems = listBatchProblems(entries, checks);
  const passed = selectEntries(entries, 'pass').map(({ label, report }) => ({
    label,
    passNotes: report?.verdict.passNotes,
  }));
  const sorted = OUTCOMES_BY_PRIORITY.flatMap((outcome) => selectEntries(entries, outcome));
  const shorten = createCauseShortener();
  const described = problems.slice(0, MAX_PROBLEMS).map((problem) => describeProblem(problem, pages, shorten));
  const details = [tabulateBatchChecks(checks), tabulateRuns(sorted, pages, shorten)];
  const omittedCount = problems.length - MAX_PROBLEMS;
  const blocks = [
    group(described),
    omittedCount > 0 && paragraph(`The tables below have ${formatCount(omittedCount, 'more problem')}.`),
    // The table shows the notes of a single run.
    ...(entries.length > 1 ? summarizePassNotes(passed) : []).map((note) => paragraph(`Note: ${note}.`)),
    ...comparisons.map(describeBaselineComparison),
    problems.length === 0 ? group(details) : section('All checks and runs', details, { layout: 'folded' }),
  ];
  const headline = { title: formatBatchTitle(entries, checks), outcome: verdict, label: '', answer: '' };
  return renderMarkdown({ headline, blocks }, { maxBytes, rest: 'see the reports and the job log' });
}

/** Returns, for example, '15 runs: 1 failed and 14 passed; 1 gate check failed'. */
export function formatBatchTitle(entries: readonly BatchEntry[], checks: readonly BatchCheck[]): string {
  const counts = OUTCOMES_BY_PRIORITY.flatMap((outcome) => {
    const { length } = selectEntries(entries, outcome);
    return length === 0 ? [] : `${length} ${HEADLINE_LABELS[outcome]}`;
  });
  const runs = `${formatCount(entries.length, 'run')}${counts.length === 0 ? '' : `: ${formatList(counts)}`}`;
  return [runs, summarizeBatchChecks(checks)].filter((text) => text !== '').join('; ');
}

function selectEntries(entries: readonly BatchEntry[], outcome: BatchEntryOutcome): readonly BatchEntry[] {
  return entries.filter((entry) => getEntryOutcome(entry) === outcome);
}

function describeProblem(
  { name, outcome, causes, checks }: BatchProblem,
  pages: BatchPages,
  shorten: ReturnType<typeof createCauseShortener>,
): Block {
  const runItems = causes.slice(0, MAX_CAUSES).map((runs): DocumentItem => {
    const [first] = runs;
    const text = formatCauseOfRuns(runs, shorten(first.label, first.report?.run, formatCause(first)));
    const [, ...details] = first.message?.split('\n') ?? [];
    return {
      text: [`${text} `, linkRun(first, pages, 'Open the report')],
      blocks: [code(details)],
    };
  });
  const omittedCount = causes.slice(MAX_CAUSES).flat().length;
  const checkItems = checks.map((check): DocumentItem => ({
    text: [formatCheckResult(check), ' ', toLink(pages.locateCheck(check), 'Open the details')],
    blocks: describeAdvice(check),
  }));
  const rest = omittedCount === 0 ? [] : [`${formatCount(omittedCount, 'more run')} did not pass.`];
  return section(name, [list([...runItems, ...rest, ...checkItems])], { marker: outcome });
}

function linkRun({ directory }: BatchEntry, pages: BatchPages, text: string): Inline {
  return directory === undefined ? '' : toLink(pages.locateRun(directory), text);
}

/** A CI summary cannot link to a file, so it shows the path of a page that has no URL. */
function toLink(address: PageAddress | undefined, text: string): Inline {
  if (address === undefined) return '';
  return address.url === undefined ? address.path : link(address.path, { text, url: address.url });
}

function tabulateRuns(
  entries: readonly BatchEntry[],
  pages: BatchPages,
  shorten: ReturnType<typeof createCauseShortener>,
): Block {
  return table(
    'Runs',
    ['', 'run', 'result', 'checks', 'report'],
    entries.map((entry) => {
      const { label, report, message = '' } = entry;
      const failedChecks = report?.checks.filter(({ outcome }) => outcome === 'fail') ?? [];
      const { answer, judgement = '', reason = '' } = report?.verdict ?? {};
      return [
        badge(getEntryOutcome(entry)),
        label,
        answer ?? (report === undefined ? (message.split('\n')[0] ?? '') : shorten(label, report.run, reason)),
        failedChecks.length > 0
          ? `Failed: ${formatList(failedChecks.map(({ name }) => `"${name}"`))}`
          : answer && judgement,
        linkRun(entry, pages, 'report'),
      ].map((cell) => cell ?? '');
    }),
  );
}

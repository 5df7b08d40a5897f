import { formatCount, formatList } from '../check/format.ts';
import { listComparisonProblems, type BaselineComparison } from './baseline/baseline-comparison.ts';
import { renderComparisonBlocks, summarizeComparisonProblems } from './baseline/format-baseline-comparison.ts';
import {
  describeBatchReached,
  listReachedProblems,
  summarizeReachedProblems,
  type BatchReached,
} from './format-reached.ts';
import { OUTCOME_COUNT_LABELS } from './format-values.ts';
import { renderCodeBlock, joinBlocks, renderMarkdownTable, escapeParagraph, type MarkdownBlock } from './markdown.ts';
import type { Report, ReportCheck } from './report.ts';
import { OUTCOME_ICONS, MAX_SUMMARY_BYTES } from './summary-markdown.ts';

/** The parts of a report that the summary uses. It needs only the failed checks. */
export interface SummarizedReport extends Pick<Report, 'verdict'> {
  readonly checks: readonly Pick<ReportCheck, 'name' | 'outcome'>[];
}

/** One run of a batch, with its report or its error. A batch is all the runs that one command requested. */
export interface BatchSummaryEntry {
  /** For example `flaky-wan[loss=30%] seed 3`, or the name of a file that is not a valid scenario. */
  readonly label: string;
  /** The run's report and the path to it. Both are absent if the run could not start. */
  readonly report?: SummarizedReport | undefined;
  readonly path?: string | undefined;
  /** The error message that was printed if the run did not take place. */
  readonly message?: string | undefined;
}

type BatchEntryOutcome = 'fail' | 'not-clean' | 'inconclusive' | 'not run' | 'pass';

const OUTCOMES_BY_PRIORITY: readonly BatchEntryOutcome[] = ['fail', 'not-clean', 'not run', 'inconclusive', 'pass'];
const HEADLINE_LABELS = { ...OUTCOME_COUNT_LABELS, 'not run': 'could not run' };

/**
 * Renders a Markdown summary of a batch, for a CI job. It lists the runs that did not pass, then the error messages of
 * the runs that could not start, then the runs that passed.
 * @param maxBytes the size limit. GitHub discards a summary that is larger than 1 MiB.
 */
export function renderBatchMarkdown(
  entries: readonly BatchSummaryEntry[],
  maxBytes: number = MAX_SUMMARY_BYTES,
  reached: readonly BatchReached[] = [],
  comparisons: readonly BaselineComparison[] = [],
): string {
  const entriesWithOutcome = (kind: BatchEntryOutcome): readonly BatchSummaryEntry[] =>
    entries.filter((entry) => getOutcome(entry) === kind);
  const presentOutcomes = OUTCOMES_BY_PRIORITY.filter((kind) => entriesWithOutcome(kind).length > 0);
  const allOutcomes = [
    ...presentOutcomes,
    ...listReachedProblems(reached).map(({ outcome }) => outcome),
    ...listComparisonProblems(comparisons),
  ];
  const worst = OUTCOMES_BY_PRIORITY.find((kind) => allOutcomes.includes(kind)) ?? 'not run';
  const batchProblems = summarizeBatchProblems(reached, comparisons);
  const suffix = batchProblems === '' ? '' : `; ${batchProblems}`;
  const countLabels = presentOutcomes.map((kind) => `${entriesWithOutcome(kind).length} ${HEADLINE_LABELS[kind]}`);
  const notPassed = presentOutcomes.filter((kind) => kind !== 'pass').flatMap(entriesWithOutcome);
  const blocks: readonly MarkdownBlock[] = [
    { text: `## ${getIcon(worst)} ${formatCount(entries.length, 'run')}: ${formatList(countLabels)}${suffix}` },
    { text: renderReachedTable(reached), head: 2 },
    { text: renderRunTable(notPassed), head: 2 },
    ...entriesWithOutcome('not run').map(({ label, message = '' }): MarkdownBlock => {
      const text = [escapeParagraph(label), '', renderCodeBlock(message.split('\n'))].join('\n');
      return { text: message.includes('\n') ? text : '', head: 3, end: 1 };
    }),
    ...comparisons.flatMap(renderComparisonBlocks),
    { text: renderRunTable(entriesWithOutcome('pass')), head: 2 },
  ];
  return joinBlocks(blocks, { maxBytes, rest: 'see the reports and the job log' });
}

/** Summarizes the checks over all runs that did not pass. Returns '' if there are none. */
export function summarizeBatchProblems(
  reached: readonly BatchReached[],
  comparisons: readonly BaselineComparison[],
): string {
  const summaries = [summarizeReachedProblems(reached), summarizeComparisonProblems(comparisons)];
  return formatList(summaries.filter((text) => text !== ''));
}

function getOutcome({ report }: BatchSummaryEntry): BatchEntryOutcome {
  return report?.verdict.outcome ?? 'not run';
}

function getIcon(kind: BatchEntryOutcome): string {
  return kind === 'not run' ? '🚫' : OUTCOME_ICONS[kind];
}

function renderReachedTable(entries: readonly BatchReached[]): string {
  return renderMarkdownTable(
    ['', 'scenario', 'check', 'result over all runs'],
    entries.map((entry) => [
      entry.skipReason === undefined ? OUTCOME_ICONS[entry.outcome] : '⏭️',
      entry.scenario,
      entry.name,
      describeBatchReached(entry),
    ]),
  );
}

function renderRunTable(entries: readonly BatchSummaryEntry[]): string {
  return renderMarkdownTable(
    ['', 'run', 'result', 'checks', 'report'],
    entries.map((entry) => {
      const { label, report, path = '', message = '' } = entry;
      const failedChecks = report?.checks.filter(({ outcome }) => outcome === 'fail') ?? [];
      const { answer, judgement = '', reason = '' } = report?.verdict ?? {};
      return [
        getIcon(getOutcome(entry)),
        label,
        answer ?? (report === undefined ? (message.split('\n')[0] ?? '') : reason),
        failedChecks.length > 0
          ? `Failed: ${formatList(failedChecks.map(({ name }) => `"${name}"`))}`
          : answer && judgement,
        path,
      ].map((cell) => cell ?? '');
    }),
  );
}

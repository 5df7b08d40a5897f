import { formatCount, formatList } from '../check/format.ts';
import {
  codeBlock,
  joinBlocks,
  renderMarkdownTable,
  escapeParagraph,
  type MarkdownBlock,
} from './markdown.ts';
import type { Report } from './report.ts';
import { OUTCOME_ICONS, MAX_SUMMARY_BYTES } from './summary-markdown.ts';

/** Something that was asked for, and what came of it. */
export interface BatchSummaryEntry {
  /** `flaky-wan[loss=30%] seed 3`, or the file of what is no scenario */
  readonly label: string;
  /** of a run: its report, and where that is */
  readonly report?: Report | undefined;
  readonly path?: string | undefined;
  /** why there is no run, as the terminal was told */
  readonly message?: string | undefined;
}

type BatchEntryOutcome = 'fail' | 'not-clean' | 'inconclusive' | 'not run' | 'pass';

/** What to look at first, and how a headline counts it. */
const OUTCOMES: readonly (readonly [BatchEntryOutcome, string])[] = [
  ['fail', 'failed'],
  ['not-clean', 'with failed cleanup'],
  ['not run', 'could not run'],
  ['inconclusive', 'inconclusive'],
  ['pass', 'passed'],
];

/**
 * One summary of all that a command was asked for: what did not pass first, each with its reason and the path of its report, then
 * what could not run, as it was said, then the rest.
 * @param mostBytes GitHub drops a summary that is larger than 1 MiB, whole
 */
export function renderBatchMarkdown(
  entries: readonly BatchSummaryEntry[],
  maxBytes: number = MAX_SUMMARY_BYTES,
): string {
  const withOutcome = (kind: BatchEntryOutcome): readonly BatchSummaryEntry[] =>
    entries.filter((entry) => getOutcome(entry) === kind);
  const counts = OUTCOMES.map(
    ([kind, label]) => [kind, label, withOutcome(kind).length] as const,
  ).filter(([, , count]) => count > 0);
  const worst = counts[0]?.[0] ?? 'not run';
  const countLabels = counts.map(([, label, count]) => `${String(count)} ${label}`);
  const failed = OUTCOMES.flatMap(([kind]) => (kind === 'pass' ? [] : withOutcome(kind)));
  const blocks: readonly MarkdownBlock[] = [
    {
      text: `## ${getIcon(worst)} ${formatCount(entries.length, 'run')}: ${formatList(countLabels)}`,
    },
    { text: renderRunTable(failed), head: 2 },
    ...withOutcome('not run').map(({ label, message = '' }): MarkdownBlock => {
      const text = [escapeParagraph(label), '', codeBlock(message.split('\n'))].join('\n');
      return { text: message.includes('\n') ? text : '', head: 3, end: 1 };
    }),
    { text: renderRunTable(withOutcome('pass')), head: 2 },
  ];
  return joinBlocks(blocks, { mostBytes: maxBytes, rest: 'see the reports and the job log' });
}

function getOutcome({ report }: BatchSummaryEntry): BatchEntryOutcome {
  return report?.verdict.outcome ?? 'not run';
}

function getIcon(kind: BatchEntryOutcome): string {
  return kind === 'not run' ? '🚫' : OUTCOME_ICONS[kind];
}

function renderRunTable(entries: readonly BatchSummaryEntry[]): string {
  return renderMarkdownTable(
    ['', 'run', 'result', 'checks', 'report'],
    entries.map((entry) => {
      const { label, report, path = '', message = '' } = entry;
      const failed = report?.checks.filter(({ outcome }) => outcome === 'fail') ?? [];
      const { answer, judgement = '', reason = '' } = report?.verdict ?? {};
      return [
        getIcon(getOutcome(entry)),
        label,
        answer ?? (report === undefined ? (message.split('\n')[0] ?? '') : reason),
        failed.length > 0
          ? `Failed: ${formatList(failed.map(({ name }) => `"${name}"`))}`
          : answer && judgement,
        path,
      ].map((cell) => cell ?? '');
    }),
  );
}

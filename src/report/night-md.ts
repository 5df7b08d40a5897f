import { countText, listText } from '../check/words.ts';
import { fenced, joinBlocks, markdownTable, paragraph, type MarkdownBlock } from './markdown.ts';
import type { Report } from './report.ts';
import { ICONS, MOST_SUMMARY_BYTES } from './summary-md.ts';

/** Something that was asked for, and what came of it. */
export interface NightEntry {
  /** `flaky-wan[loss=30%] seed 3`, or the file of what is no scenario */
  readonly label: string;
  /** of a run: its report, and where that is */
  readonly report?: Report | undefined;
  readonly path?: string | undefined;
  /** why there is no run, as the terminal was told */
  readonly said?: string | undefined;
}

type Kind = 'fail' | 'not-clean' | 'inconclusive' | 'not run' | 'pass';

/** What to look at first, and how a headline counts it. */
const KINDS: readonly (readonly [Kind, string])[] = [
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
export function nightMarkdown(
  entries: readonly NightEntry[],
  mostBytes: number = MOST_SUMMARY_BYTES,
): string {
  const of = (kind: Kind): readonly NightEntry[] => entries.filter((one) => kindOf(one) === kind);
  const counts = KINDS.map(([kind, word]) => [kind, word, of(kind).length] as const).filter(
    ([, , count]) => count > 0,
  );
  const worst = counts[0]?.[0] ?? 'not run';
  const said = counts.map(([, word, count]) => `${String(count)} ${word}`);
  const failed = KINDS.flatMap(([kind]) => (kind === 'pass' ? [] : of(kind)));
  const blocks: readonly MarkdownBlock[] = [
    { text: `## ${iconOf(worst)} ${countText(entries.length, 'run')}: ${listText(said)}` },
    { text: table(failed), head: 2 },
    ...of('not run').map(({ label, said: why = '' }): MarkdownBlock => {
      const text = [paragraph(label), '', fenced(why.split('\n'))].join('\n');
      return { text: why.includes('\n') ? text : '', head: 3, end: 1 };
    }),
    { text: table(of('pass')), head: 2 },
  ];
  return joinBlocks(blocks, { mostBytes, rest: 'see the reports and the job log' });
}

function kindOf({ report }: NightEntry): Kind {
  return report?.verdict.outcome ?? 'not run';
}

function iconOf(kind: Kind): string {
  return kind === 'not run' ? '🚫' : ICONS[kind];
}

function table(entries: readonly NightEntry[]): string {
  return markdownTable(
    ['', 'run', 'result', 'checks', 'report'],
    entries.map((one) => {
      const { label, report, path = '', said = '' } = one;
      const failed = report?.checks.filter(({ outcome }) => outcome === 'fail') ?? [];
      const { answer, judgement = '', reason = '' } = report?.verdict ?? {};
      return [
        iconOf(kindOf(one)),
        label,
        answer ?? (report === undefined ? (said.split('\n')[0] ?? '') : reason),
        failed.length > 0
          ? `Failed: ${listText(failed.map(({ name }) => `"${name}"`))}`
          : answer && judgement,
        path,
      ].map((cell) => cell ?? '');
    }),
  );
}

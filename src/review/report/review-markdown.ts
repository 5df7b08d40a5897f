import { formatShellCommand, OUTCOME_LABELS } from '../../report/format-values.ts';
import {
  escapeMarkdown,
  escapeParagraph,
  joinBlocks,
  renderBulletList,
  renderCodeBlock,
  type MarkdownBlock,
} from '../../report/markdown.ts';
import { sanitizeStrings } from '../../report/sanitize-strings.ts';
import { REVIEW_PAGE_FILE, type ReviewReport } from './review-report.ts';
import { describeLabs, listSections, type ReviewItem, type ReviewSection } from './review-sections.ts';

/** A CI job can find its earlier comment by this line. */
const MARKER = '<!-- chaos review -->';
/** GitHub rejects a comment with more than 65,536 characters. */
const MAX_BYTES = 60_000;

/** Renders a comment for a merge request. */
export function renderReviewMarkdown(rawReport: ReviewReport): string {
  const report = sanitizeStrings(rawReport);
  const title = `### chaos review: ${OUTCOME_LABELS[report.outcome].toUpperCase()}`;
  const method = [renderBulletList(report.coverage), renderCodeBlock([formatShellCommand(report.command)], 'sh')];
  const blocks = [
    {
      text: [
        `${MARKER}\n${title}`,
        `**${escapeMarkdown(report.headline)}** ${escapeMarkdown(describeLabs(report))}.`,
      ].join('\n\n'),
    },
    ...listSections(report).map(renderSection),
    collapse('What was tried', method.filter((part) => part !== '').join('\n\n')),
  ];
  return joinBlocks(blocks, { maxBytes: MAX_BYTES, rest: `see ${REVIEW_PAGE_FILE}` });
}

function renderSection({ title, items, isMinor }: ReviewSection): MarkdownBlock {
  const list = items.map(renderItem).join('\n');
  return isMinor ? collapse(`${title} (${items.length})`, list) : { text: `#### ${title}\n\n${list}`, head: 2 };
}

function renderItem({ text, details, scenarioFile, reportFile }: ReviewItem): string {
  const file = scenarioFile ?? reportFile;
  const line = `- ${escapeParagraph(text)}${file ? ` (\`${file}\`)` : ''}`;
  return [line, ...details.map((detail) => `  - ${escapeParagraph(detail)}`)].join('\n');
}

function collapse(summary: string, text: string): MarkdownBlock {
  return { text: `<details><summary>${summary}</summary>\n\n${text}\n\n</details>`, head: 2, end: 2 };
}

import { maxOf } from '../collections/lists.ts';
import { formatCount } from '../check/format.ts';
import { escapeMarkup } from './escape-text.ts';

/**
 * A part of a document. If it is too long, lines are removed from its middle, so that tables and code fences stay
 * valid.
 */
export interface MarkdownBlock {
  readonly text: string;
  /** The number of lines at the start that truncation must keep. */
  readonly head?: number;
  /** The number of lines at the end that truncation must keep. */
  readonly end?: number;
}

/** The limit for a table cell or list item. The HTML report has the full text. */
const MAX_CHARACTERS = 1000;

/**
 * Joins blocks into a document of limited size. Earlier blocks have priority, but no block takes more than half of the
 * remaining space.
 * @param rest tells the reader where to find the omitted text, such as 'see report.html'
 */
export function joinBlocks(
  blocks: readonly MarkdownBlock[],
  { maxBytes, rest }: { readonly maxBytes: number; readonly rest: string },
): string {
  let remainingBytes = maxBytes;
  const texts: string[] = [];
  const nonEmpty = blocks.filter(({ text }) => text !== '');
  for (const [i, block] of nonEmpty.entries()) {
    if (remainingBytes < MIN_BLOCK_BYTES) {
      texts.push(`_${formatCount(nonEmpty.length - i, 'more section')}: ${rest}_`);
      break;
    }
    const text = truncateBlock(block, remainingBytes / 2, rest);
    remainingBytes -= Buffer.byteLength(text) + 2;
    texts.push(text);
  }
  return `${texts.join('\n\n')}\n`;
}

/** With less space than this, the remaining blocks are omitted. */
const MIN_BLOCK_BYTES = 4096;

function truncateBlock({ text, head = 0, end = 0 }: MarkdownBlock, maxBytes: number, rest: string): string {
  if (Buffer.byteLength(text) <= maxBytes) return text;
  const lines = text.split('\n');
  const tailStart = lines.length - end;
  const fixedLines = [...lines.slice(0, head), ...lines.slice(tailStart)];
  let size = Buffer.byteLength(fixedLines.join('\n'));
  let cutIndex = head;
  while (cutIndex < tailStart) {
    size += Buffer.byteLength(lines[cutIndex] ?? '') + 1;
    if (size > maxBytes) break;
    cutIndex += 1;
  }
  const kept = cutIndex === head && size > maxBytes ? [] : [...lines.slice(0, cutIndex), ...lines.slice(tailStart)];
  const note = `_${formatCount(tailStart - cutIndex, 'more line')}: ${rest}_`;
  return [...kept, ...(kept.length === 0 ? [] : ['']), note].join('\n');
}

/** Renders a table without its empty columns. Returns '' if there are no rows. */
export function renderMarkdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  const isColumnUsed = head.map((_, i) => rows.some((row) => (row[i] ?? '') !== ''));
  const line = (cells: readonly string[]): string =>
    `| ${cells.filter((_, i) => isColumnUsed[i] === true).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map((row) => line(row.map(escapeMarkdown)))].join('\n');
}

export function renderBulletList(lines: readonly string[]): string {
  return lines.map((line) => `- ${escapeParagraph(line)}`).join('\n');
}

/** Wraps lines in a code fence that is longer than any run of backticks in them. */
export function renderCodeBlock(lines: readonly string[], language = 'text'): string {
  const longest = Math.max(3, maxOf(lines.flatMap((line) => line.match(/`+/gu) ?? []).map(({ length }) => length)));
  const fence = '`'.repeat(longest + 1);
  return [`${fence}${language}`, ...lines, fence].join('\n');
}

/** Escapes text like `escapeMarkdown`. Also prevents it from starting a heading, a list or a horizontal rule. */
export function escapeParagraph(text: string): string {
  return escapeMarkdown(text)
    .replace(/^(?=[#+=-])/u, '\\')
    .replace(/^(\d+)(?=[.)])/u, '$1\\');
}

/**
 * Escapes Markdown syntax and puts the text on one line. An HTML comment breaks up mentions of users and issues,
 * because GitHub links them even after a backslash.
 */
export function escapeMarkdown(text: string): string {
  const truncated = text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}...` : text;
  return escapeMarkup(truncated)
    .replace(/[\\`*_[\]|~]/g, '\\$&')
    .replace(/\s+/g, ' ')
    .replace(/(?<!\w)[@#](?=\w)/g, '$&<!-- -->');
}

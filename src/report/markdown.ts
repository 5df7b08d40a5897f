import { formatCount } from '../check/format.ts';
import { escapeMarkup } from './escape-markup.ts';

/** A part of a document. Where there is no room for all of it, lines go from its middle: a table stays one, a fence is closed. */
export interface MarkdownBlock {
  readonly text: string;
  /** lines at its begin and at its end that stay */
  readonly head?: number;
  readonly end?: number;
}

/** Longer than anybody reads in a cell or a bullet; what has more says it in the page. */
const MAX_CHARACTERS = 1000;

/**
 * Blocks as one document of at most so many bytes. What comes first matters most, and yet no block takes more than half of what is
 * left.
 * @param rest where all of it is: 'see report.html'
 */
export function joinBlocks(
  blocks: readonly MarkdownBlock[],
  { mostBytes: maxBytes, rest }: { readonly mostBytes: number; readonly rest: string },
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

/** For the next part to say anything. */
const MIN_BLOCK_BYTES = 4096;

function truncateBlock(
  { text, head = 0, end = 0 }: MarkdownBlock,
  maxBytes: number,
  rest: string,
): string {
  if (Buffer.byteLength(text) <= maxBytes) return text;
  const lines = text.split('\n');
  const last = lines.length - end;
  const ends = [...lines.slice(0, head), ...lines.slice(last)];
  let size = Buffer.byteLength(ends.join('\n'));
  let at = head;
  while (at < last) {
    size += Buffer.byteLength(lines[at] ?? '') + 1;
    if (size > maxBytes) break;
    at += 1;
  }
  const kept = at === head && size > maxBytes ? [] : [...lines.slice(0, at), ...lines.slice(last)];
  const note = `_${formatCount(last - at, 'more line')}: ${rest}_`;
  return [...kept, ...(kept.length === 0 ? [] : ['']), note].join('\n');
}

/** '' when there are no rows; columns in which nothing stands are left out. */
export function renderMarkdownTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  if (rows.length === 0) return '';
  const used = head.map((_, i) => rows.some((row) => (row[i] ?? '') !== ''));
  const line = (cells: readonly string[]): string =>
    `| ${cells.filter((_, i) => used[i] === true).join(' | ')} |`;
  return [
    line(head),
    line(head.map(() => '---')),
    ...rows.map((row) => line(row.map(escapeMarkdown))),
  ].join('\n');
}

export function bulletList(lines: readonly string[]): string {
  return lines.map((line) => `- ${escapeParagraph(line)}`).join('\n');
}

/** Lines as they are; more backticks than any of them has keep them so. */
export function codeBlock(lines: readonly string[], language = 'text'): string {
  const longest = Math.max(3, ...lines.flatMap((line) => line.match(/`+/gu) ?? []).map(lengthOf));
  const fence = '`'.repeat(longest + 1);
  return [`${fence}${language}`, ...lines, fence].join('\n');
}

function lengthOf({ length }: string): number {
  return length;
}

/** The same as a paragraph of its own: no heading, list or rule either. */
export function escapeParagraph(text: string): string {
  return escapeMarkdown(text)
    .replace(/^(?=[#+=-])/u, '\\')
    .replace(/^(\d+)(?=[.)])/u, '$1\\');
}

/**
 * Text that no Markdown reader takes for markup, on one line. What mentions a user or an issue where the document is put into a
 * comment is parted by a comment: a backslash does not keep GitHub from it.
 */
export function escapeMarkdown(text: string): string {
  const short = text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}...` : text;
  return escapeMarkup(short)
    .replace(/[\\`*_[\]|~]/g, '\\$&')
    .replace(/\s+/g, ' ')
    .replace(/(?<!\w)[@#](?=\w)/g, '$&<!-- -->');
}

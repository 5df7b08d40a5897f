import { countText } from '../check/words.ts';
import { markup } from './markup.ts';

/** A part of a document. Where there is no room for all of it, lines go from its middle: a table stays one, a fence is closed. */
export interface MarkdownBlock {
  readonly text: string;
  /** lines at its begin and at its end that stay */
  readonly head?: number;
  readonly end?: number;
}

/** Longer than anybody reads in a cell or a bullet; what has more says it in the page. */
const MOST_CHARACTERS = 1000;

/**
 * Blocks as one document of at most so many bytes. What comes first matters most, and yet no block takes more than half of what is
 * left.
 * @param rest where all of it is: 'see report.html'
 */
export function joinBlocks(
  blocks: readonly MarkdownBlock[],
  { mostBytes, rest }: { readonly mostBytes: number; readonly rest: string },
): string {
  let left = mostBytes;
  const texts: string[] = [];
  const wanted = blocks.filter(({ text }) => text !== '');
  for (const [i, block] of wanted.entries()) {
    if (left < NO_ROOM_BYTES) {
      texts.push(`_${countText(wanted.length - i, 'more section')}: ${rest}_`);
      break;
    }
    const text = cut(block, left / 2, rest);
    left -= Buffer.byteLength(text) + 2;
    texts.push(text);
  }
  return `${texts.join('\n\n')}\n`;
}

/** For the next part to say anything. */
const NO_ROOM_BYTES = 4096;

function cut({ text, head = 0, end = 0 }: MarkdownBlock, most: number, rest: string): string {
  if (Buffer.byteLength(text) <= most) return text;
  const lines = text.split('\n');
  const last = lines.length - end;
  const ends = [...lines.slice(0, head), ...lines.slice(last)];
  let size = Buffer.byteLength(ends.join('\n'));
  let at = head;
  while (at < last) {
    size += Buffer.byteLength(lines[at] ?? '') + 1;
    if (size > most) break;
    at += 1;
  }
  const kept = at === head && size > most ? [] : [...lines.slice(0, at), ...lines.slice(last)];
  const note = `_${countText(last - at, 'more line')}: ${rest}_`;
  return [...kept, ...(kept.length === 0 ? [] : ['']), note].join('\n');
}

/** '' when there are no rows; columns in which nothing stands are left out. */
export function markdownTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  if (rows.length === 0) return '';
  const used = head.map((_, i) => rows.some((row) => (row[i] ?? '') !== ''));
  const line = (cells: readonly string[]): string =>
    `| ${cells.filter((_, i) => used[i] === true).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map((row) => line(row.map(plain)))].join(
    '\n',
  );
}

export function bullets(lines: readonly string[]): string {
  return lines.map((line) => `- ${paragraph(line)}`).join('\n');
}

/** Lines as they are; more backticks than any of them has keep them so. */
export function fenced(lines: readonly string[], language = 'text'): string {
  const longest = Math.max(3, ...lines.flatMap((line) => line.match(/`+/gu) ?? []).map(lengthOf));
  const fence = '`'.repeat(longest + 1);
  return [`${fence}${language}`, ...lines, fence].join('\n');
}

function lengthOf({ length }: string): number {
  return length;
}

/** The same as a paragraph of its own: no heading, list or rule either. */
export function paragraph(text: string): string {
  return plain(text)
    .replace(/^(?=[#+=-])/u, '\\')
    .replace(/^(\d+)(?=[.)])/u, '$1\\');
}

/**
 * Text that no Markdown reader takes for markup, on one line. What mentions a user or an issue where the document is put into a
 * comment is parted by a comment: a backslash does not keep GitHub from it.
 */
export function plain(text: string): string {
  const short = text.length > MOST_CHARACTERS ? `${text.slice(0, MOST_CHARACTERS)}...` : text;
  return markup(short)
    .replace(/[\\`*_[\]|~]/g, '\\$&')
    .replace(/\s+/g, ' ')
    .replace(/(?<!\w)[@#](?=\w)/g, '$&<!-- -->');
}

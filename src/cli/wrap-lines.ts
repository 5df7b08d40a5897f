import { stripVTControlCharacters } from 'node:util';

/** Matches a line's indentation, or the gap between two columns of text. */
const GAP = /^ +| {2,}/gu;
/** Matches the position between a word and the spaces that follow it. */
const BEFORE_SPACES = /(?<=\S)(?= )/u;

/** Wraps long lines at word boundaries. Continuation lines are indented to the column that they continue. */
export function wrapLines(text: string, columns: number): string {
  return text
    .split('\n')
    .map((line) => wrapLine(line, columns))
    .join('\n');
}

function wrapLine(line: string, columns: number): string {
  if (visibleWidth(line) <= columns) return line;
  // A column that starts in the right half of the terminal is too narrow to wrap into.
  const columnStarts = [...line.matchAll(GAP)].map((gap) => gap.index + gap[0].length);
  const margin = line.slice(0, columnStarts.findLast((start) => start * 2 <= columns) ?? 0);
  const indent = ' '.repeat(visibleWidth(margin));
  const lines: string[] = [];
  let current = margin;
  for (const [index, word] of line.slice(margin.length).split(BEFORE_SPACES).entries()) {
    if (index > 0 && visibleWidth(current) + visibleWidth(word.trimEnd()) > columns) {
      lines.push(current.trimEnd());
      current = `${indent}${word.trimStart()}`;
    } else current += word;
  }
  return [...lines, current].join('\n');
}

/** Returns the length of the text without color codes. */
function visibleWidth(text: string): number {
  return stripVTControlCharacters(text).length;
}

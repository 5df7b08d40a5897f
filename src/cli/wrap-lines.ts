import { stripVTControlCharacters } from 'node:util';

/** Matches a line's indentation, or the gap between two columns of text. */
const GAP = /^ +| {2,}/gu;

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
  const columnStarts = [...line.matchAll(GAP)].map(({ index, 0: gap }) => index + gap.length);
  const margin = line.slice(0, columnStarts.filter((at) => at * 2 <= columns).at(-1) ?? 0);
  const indent = ' '.repeat(visibleWidth(margin));
  const lines: string[] = [];
  let current = margin;
  let isEmpty = true;
  for (const word of line.slice(margin.length).split(/(?<=\S)(?= )/u)) {
    if (!isEmpty && visibleWidth(current) + visibleWidth(word.trimEnd()) > columns) {
      lines.push(current.trimEnd());
      current = `${indent}${word.trimStart()}`;
    } else current += word;
    isEmpty = false;
  }
  return [...lines, current].join('\n');
}

/** Returns the length of the text without color codes. */
function visibleWidth(text: string): number {
  return stripVTControlCharacters(text).length;
}

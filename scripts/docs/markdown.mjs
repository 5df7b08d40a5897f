// Markdown helpers for the generated parts of docs/reference.

export const code = (text) => `\`${text}\``;

export const toCapitalizedSentence = (text) =>
  `${text[0].toUpperCase()}${text.slice(1)}${text.endsWith('.') ? '' : '.'}`;

/** Returns the lines of a table and a blank line, or nothing if there are no rows. Columns without content are left out. */
export function table(head, rows) {
  if (rows.length === 0) return [];
  const line = (cells) =>
    `| ${cells
      .filter((_, column) => rows.some((row) => row[column] !== ''))
      .map((text) => text.replaceAll('|', '\\|'))
      .join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line), ''];
}

/** Marks up the plain text of a help or schema description, so that no renderer reads it as HTML, math or emphasis. */
export function markUp(text) {
  const literal = /\{[^{}]*\}(?=[\s,;]|$)|(?<!\S)(?:--[a-z][\w-]*|[^\s(]*[$*<@~[]\S*[^\s,;.)]|\S+\*)/g;
  return text
    .replaceAll(/(?<=^|\s)'([a-z-]+)'/g, '`$1`')
    .split(/(`[^`]*`)/)
    .map((part) => (part.startsWith('`') ? part : part.replace(literal, code)))
    .join('');
}

/**
 * Returns a function that prints each table row only once on a page. It takes the rows of a section, and returns the new
 * rows and the names of the others, each as a link to the section that has it.
 */
export function createRowFilter() {
  const sections = new Map();
  return (anchor, rows, identify = (row) => row.join()) => {
    const repeated = [];
    const fresh = rows.filter((row) => {
      const first = sections.get(identify(row));
      if (first === undefined) sections.set(identify(row), anchor);
      else repeated.push(`[${row[0]}](#${first})`);
      return first === undefined;
    });
    return { fresh, repeated: repeated.join(', ') };
  };
}

/**
 * Formats rows as lines with aligned columns, two spaces apart. The last entry of `align` applies to all remaining
 * columns.
 */
export function alignColumns(
  rows: readonly (readonly string[])[],
  align: readonly ('left' | 'right')[] = ['left'],
): string[] {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, i) => {
      widths[i] = Math.max(widths[i] ?? 0, displayWidth(cell));
    });
  }
  return rows.map((row) => {
    const cells = row.flatMap((cell, i) => {
      const width = widths[i] ?? 0;
      if (width === 0) return [];
      const space = ' '.repeat(width - displayWidth(cell));
      return [(align[i] ?? align.at(-1)) === 'right' ? space + cell : cell + space];
    });
    return cells.join('  ').trimEnd();
  });
}

/** Counts code points, which matches the terminal width of all characters that chaos prints. */
function displayWidth(cell: string): number {
  return Array.from(cell).length;
}

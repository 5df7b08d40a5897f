/** Returns the first timeline row whose `data-row` attribute is one of the keys. */
export function findRow(keys: readonly (string | undefined)[]): Element | undefined {
  return [...document.querySelectorAll('.tl-row[data-row]')].find((row) =>
    keys.includes(row.getAttribute('data-row') ?? ''),
  );
}

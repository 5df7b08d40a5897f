/** Returns the candidate that the user most likely meant by `word`, or undefined if none is close enough. */
export function suggestName(word: string, candidates: Iterable<string>): string | undefined {
  if (!/:.*\d/u.test(word)) return findClosest(word, candidates);
  // A port can have several names, such as srl:e1-1 and srl:ethernet-1/1. A name with other numbers is another port.
  const names = [...candidates];
  const samePorts = names.filter((name) => reduceToPortNumbers(name) === reduceToPortNumbers(word));
  return findClosest(word, samePorts) ?? samePorts[0] ?? findClosest(word, names);
}

function reduceToPortNumbers(name: string): string {
  return name.replaceAll(/:[^~]*/gu, (port) => `:${port.match(/\d+/gu)?.join('/') ?? port}`);
}

function findClosest(word: string, candidates: Iterable<string>): string | undefined {
  let best: string | undefined;
  let bestDistance = Infinity;
  const input = word.toLowerCase();
  for (const candidate of candidates) {
    const name = candidate.toLowerCase();
    const maxDistance = Math.max(1, Math.floor(Math.max(input.length, name.length) / 3));
    // An abbreviation (`carrier` for `carrier-loss`) is closer than its edit distance suggests.
    const distance =
      input.length >= 3 && (name.startsWith(input) || input.startsWith(name)) ? 0.5 : editDistance(input, name);
    if (distance <= maxDistance && distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** Returns the hint `did you mean X?` for the closest candidate, or undefined if none is close enough. */
export function didYouMean(
  word: string,
  candidates: Iterable<string>,
  format: (name: string) => string = String,
): string | undefined {
  const name = suggestName(word, candidates);
  return name === undefined ? undefined : `did you mean ${format(name)}?`;
}

/** Returns the optimal string alignment distance: single-letter edits and swaps of adjacent letters. */
function editDistance(a: string, b: string): number {
  let rowBeforePrevious: number[] = [];
  let previousRow = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const same = a[i - 1] === b[j - 1];
      const edit = 1 + Math.min(previousRow[j] ?? 0, row[j - 1] ?? 0, (previousRow[j - 1] ?? 0) - (same ? 1 : 0));
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row.push(swapped ? Math.min(edit, (rowBeforePrevious[j - 2] ?? 0) + 1) : edit);
    }
    rowBeforePrevious = previousRow;
    previousRow = row;
  }
  return previousRow[b.length] ?? 0;
}

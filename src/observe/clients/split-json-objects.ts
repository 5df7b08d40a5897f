/** Matches a brace, or a string that may be truncated. */
const TOKEN = /"(?:[^"\\]|\\.?)*"?|[{}]/gs;

/** Splits concatenated JSON objects. `rest` is the start of the next, incomplete object. */
export function splitJsonObjects(text: string): { objects: string[]; rest: string } {
  const objects: string[] = [];
  let start = 0;
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (token === '{') depth += 1;
    if (token !== '}') continue;
    depth -= 1;
    if (depth > 0) continue;
    objects.push(text.slice(start, index + 1));
    start = index + 1;
  }
  return { objects, rest: text.slice(start) };
}

import { tryParseJson } from '../../../base/collections/try-parse-json.ts';

/**
 * Parses one JSON document, or several concatenated objects (ospf6d prints one per VRF). Invalid parts become
 * `undefined`.
 */
export function parseJsonDocuments(text: string): readonly unknown[] {
  const single = tryParseJson(text);
  if (single !== undefined) return [single];
  const { objects, rest } = splitJsonObjects(text);
  return [...objects, rest].filter((part) => part.trim() !== '').map(tryParseJson);
}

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

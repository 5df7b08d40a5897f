import { splitJsonObjects } from './split-json-objects.ts';

/** What a daemon says in JSON; undefined: something else. */
export function parseDaemonJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

/** Parses one JSON document, or several objects in a row: ospf6d prints one for each VRF. Invalid parts become `undefined`. */
export function parseJsonDocuments(text: string): readonly unknown[] {
  const single = parseDaemonJson(text);
  if (single !== undefined) return [single];
  const { objects, rest } = splitJsonObjects(text);
  return [...objects, rest].filter((part) => part.trim() !== '').map(parseDaemonJson);
}

import { splitJsonObjects } from './split-json-objects.ts';

/** Parses a daemon's JSON output. Returns undefined if the text is not JSON. */
export function parseDaemonJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

/**
 * Parses one JSON document, or several concatenated objects (ospf6d prints one per VRF). Invalid parts become
 * `undefined`.
 */
export function parseJsonDocuments(text: string): readonly unknown[] {
  const single = parseDaemonJson(text);
  if (single !== undefined) return [single];
  const { objects, rest } = splitJsonObjects(text);
  return [...objects, rest].filter((part) => part.trim() !== '').map(parseDaemonJson);
}

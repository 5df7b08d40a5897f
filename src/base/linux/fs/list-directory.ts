import { readdirSync } from 'node:fs';
import { readOrDefault } from './read-or-default.ts';

/** Returns the sorted entry names of a directory, or an empty list if it is missing or not readable. */
export function listDirectory(directory: string): string[] {
  return readOrDefault([], () => readdirSync(directory).sort());
}

import { readdirSync } from 'node:fs';
import { readOrDefault } from './read-or-default.ts';

/** What is in a directory, in order of name; nothing where there is none, or none that we may read. */
export function listDirectory(directory: string): string[] {
  return readOrDefault([], () => readdirSync(directory).sort());
}

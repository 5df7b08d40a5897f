import { readFileSync } from 'node:fs';

/** Returns the last lines of a log file, for an error message. */
export function readLogTail(path: string, lineCount: number): string {
  return readFileSync(path, 'utf8').trimEnd().split('\n').slice(-lineCount).join('\n');
}

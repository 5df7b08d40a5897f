import { isMap } from '../../base/collections/is-map.ts';
import type { TextRange } from './text-ranges.ts';

/** The keys under which scenarios and plans have the commands that run in a lab. */
export const COMMAND_KEYS: ReadonlySet<string> = new Set(['argv', 'undo', 'run', 'command', 'entrypoint', 'exec']);

export function isWordList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

/** Returns the commands in a part of a plan. */
export function listCommands(data: unknown, key = ''): readonly (readonly string[])[] {
  if (COMMAND_KEYS.has(key) && typeof data === 'string') return [[data]];
  if (COMMAND_KEYS.has(key) && isWordList(data)) return [data];
  if (Array.isArray(data)) return data.flatMap((item) => listCommands(item, key));
  return isMap(data) ? Object.entries(data).flatMap(([name, item]) => listCommands(item, name)) : [];
}

/** Has the offsets of `words.join(' ')`, but a script after an option such as `sh -c` ends its line. */
export function joinCommand(words: readonly string[]): string {
  const isScript = (word: string, i: number): boolean => /\s/u.test(word) && /^-[a-z]*[ce]$/u.test(words[i - 1] ?? '');
  return words.map((word, i) => word + (isScript(word, i) ? '\n' : ' ')).join('');
}

/** Converts ranges in `words.join(' ')` to the ranges in each word. */
export function splitByArgument(
  words: readonly string[],
  ranges: readonly TextRange[],
): readonly (readonly TextRange[])[] {
  let next = 0;
  return words.map((word) => {
    const offset = next;
    next += word.length + 1;
    return ranges.flatMap(([start, end]) =>
      start >= offset && end < next ? [[start - offset, end - offset] as const] : [],
    );
  });
}

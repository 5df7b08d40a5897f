import type { RunEntry } from '../../../results/history/run-entry.ts';

/** Each function returns the first value that it got with the same content. */
export interface Sharer {
  readonly shareText: (text: string) => string;
  readonly shareObject: <T extends object>(value: T) => T;
}

export function createSharer(): Sharer {
  const texts = new Map<string, string>();
  const objects = new Map<string, object>();
  return {
    shareText: (text) => texts.getOrInsertComputed(text, () => text),
    shareObject: <T extends object>(value: T) => objects.getOrInsertComputed(JSON.stringify(value), () => value) as T,
  };
}

/**
 * Returns a function that makes the equal parts of many entries share their memory. The runs of a sweep differ in little
 * more than their values.
 */
export function createEntrySharer(): (entry: RunEntry) => RunEntry {
  const { shareText, shareObject: share } = createSharer();
  return (entry) => ({
    ...entry,
    about: shareText(entry.about),
    variant: share(entry.variant),
    checks: share(entry.checks),
    madeOf: share(entry.madeOf),
    ...(entry.git !== undefined && { git: share(entry.git) }),
    ...(entry.inputs !== undefined && { inputs: share(entry.inputs) }),
    ...(entry.definitions !== undefined && { definitions: share(entry.definitions) }),
    measures: entry.measures.map((measure) => {
      const { name, definition, limits } = measure;
      return {
        ...measure,
        name: shareText(name),
        ...(definition !== undefined && { definition: shareText(definition) }),
        ...(limits !== undefined && { limits: share(limits) }),
      };
    }),
  });
}

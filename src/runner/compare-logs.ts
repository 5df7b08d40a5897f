import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { ChaosError, errorMessage } from '../errors/chaos-error.ts';
import type { RunFile } from '../events/run-file.ts';
import { findEventsFile, isCompressed } from './read-log-file.ts';
import { readRunFile } from './run-directory.ts';
import { findStoredRunChange } from './stored-run-changes.ts';

/** The first line at which two event logs differ. */
export interface LogDifference {
  /** The line number, starting at 1. */
  readonly line: number;
  /** Undefined if that log ends before the line. */
  readonly stored: string | undefined;
  readonly replayed: string | undefined;
}

/** Compares events.ndjson of two run directories. Returns undefined if the logs are identical. */
export async function findFirstDifference(stored: string, replayed: string): Promise<LogDifference | undefined> {
  const [storedLines, replayedLines] = [readEventLines(stored), readEventLines(replayed)];
  try {
    for (let line = 1; ; line++) {
      const [a, b] = await Promise.all([storedLines.next(), replayedLines.next()]);
      if (a.done === true && b.done === true) return undefined;
      if (a.value !== b.value) return { line, stored: a.value, replayed: b.value };
    }
  } finally {
    await Promise.all([storedLines.return(undefined), replayedLines.return(undefined)]);
  }
}

async function* readEventLines(directory: string): AsyncGenerator<string, undefined> {
  const path = findEventsFile(directory);
  if (path === undefined) return undefined;
  let partialLine = '';
  try {
    for await (const chunk of streamText(path)) {
      const lines = `${partialLine}${chunk}`.split('\n');
      partialLine = lines.pop() ?? '';
      yield* lines;
    }
  } catch (cause) {
    if (!isCompressed(path)) throw cause;
    throw new ChaosError('invalid', `${path} is damaged: ${errorMessage(cause)}`, { cause });
  }
  if (partialLine !== '') yield partialLine;
  return undefined;
}

function streamText(path: string): AsyncIterable<string> {
  const file = createReadStream(path);
  // The empty callback loses no error, because `pipeline` also passes it to the reader of the last stream.
  const text = isCompressed(path) ? pipeline(file, createGunzip(), () => undefined) : file;
  return text.setEncoding('utf8');
}

/**
 * Describes how a replay differs from the original run, including changes in the build. Returns no lines if the logs
 * are identical.
 */
export async function describeReplayDifferences(original: string, replayed: string): Promise<readonly string[]> {
  const difference = await findFirstDifference(original, replayed);
  if (difference === undefined) return [];
  const stored = readRunFile(original);
  const change = await findStoredRunChange(original, stored);
  const explanations = [
    ...(change === undefined ? [] : [`the stored run was modified: ${change}`]),
    ...describeBuildDifferences(stored, readRunFile(replayed)),
  ];
  return [
    `not identical: line ${difference.line} of events.ndjson differs`,
    `  stored  ${difference.stored ?? '(end of log)'}`,
    `  replay  ${difference.replayed ?? '(end of log)'}`,
    ...explanations.map((part) => `  ${part}`),
    ...(explanations.length === 0 ? ['  the inputs and the build are the same, so this is a bug in chaos'] : []),
  ];
}

type BuildInfo = Pick<RunFile, 'build' | 'versions'>;

/** Returns one line for each build component that differs. */
export function describeBuildDifferences(stored: BuildInfo, replayed: BuildInfo): readonly string[] {
  const components = [
    ['kernel', stored.build.kernel, replayed.build.kernel],
    ['engine', stored.build.engine, replayed.build.engine],
    ['images', stored.build.root, replayed.build.root],
    ['node', stored.versions['node'], replayed.versions['node']],
  ] as const;
  const packages = Object.keys({ ...stored.versions, ...replayed.versions })
    .filter((name) => !['node', 'kernel'].includes(name))
    .map((name) => [name, stored.versions[name], replayed.versions[name]] as const);
  return [...components, ...packages]
    .filter(([, previous, current]) => previous !== current)
    .map(([name, previous, current]) => `${name}: was ${previous ?? 'none'}, now ${current ?? 'none'}`);
}

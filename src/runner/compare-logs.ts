import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { ChaosError, messageOf } from '../errors.ts';
import type { RunFile } from '../record/run-file.ts';
import { eventsFileOf, isCompressed } from './read-log-file.ts';
import { readRunFile } from './run-directory.ts';
import { storedRunChange } from './stored-run-changes.ts';

/** Two logs are the same bytes, or this is where they part. */
export interface LogDifference {
  /** counted from 1 */
  readonly line: number;
  /** undefined: that log ends before */
  readonly then: string | undefined;
  readonly now: string | undefined;
}

/** The first line of events.ndjson that differs between two run directories; undefined: none does. */
export async function firstDifference(
  then: string,
  now: string,
): Promise<LogDifference | undefined> {
  const [old, fresh] = [linesOf(then), linesOf(now)];
  try {
    for (let line = 1; ; line++) {
      const [a, b] = await Promise.all([old.next(), fresh.next()]);
      if (a.done === true && b.done === true) return undefined;
      const [was, is] = [a, b].map(({ done, value }) => (done === true ? undefined : value));
      if (was !== is) return { line, then: was, now: is };
    }
  } finally {
    await Promise.all([old.return(undefined), fresh.return(undefined)]);
  }
}

async function* linesOf(directory: string): AsyncGenerator<string, undefined> {
  const path = eventsFileOf(directory);
  if (path === undefined) return undefined;
  let rest = '';
  try {
    for await (const piece of textOf(path)) {
      const lines = `${rest}${piece}`.split('\n');
      rest = lines.pop() ?? '';
      yield* lines;
    }
  } catch (cause) {
    if (!isCompressed(path)) throw cause;
    throw new ChaosError('invalid', `${path} is damaged: ${messageOf(cause)}`, { cause });
  }
  if (rest !== '') yield rest;
  return undefined;
}

function textOf(path: string): AsyncIterable<string> {
  const file = createReadStream(path);
  // an error of any of them is thrown to who reads the last one
  const text = isCompressed(path) ? pipeline(file, createGunzip(), () => undefined) : file;
  return text.setEncoding('utf8');
}

/** How a run that was made again differs from the first one, and what of the build is another, a line each; none: the same bytes. */
export async function replayDifferences(then: string, now: string): Promise<readonly string[]> {
  const difference = await firstDifference(then, now);
  if (difference === undefined) return [];
  const stored = readRunFile(then);
  const change = await storedRunChange(then, stored);
  const parts = [
    ...(change === undefined ? [] : [`the stored run was modified: ${change}`]),
    ...buildDifferences(stored, readRunFile(now)),
  ];
  return [
    `not identical: line ${String(difference.line)} of events.ndjson differs`,
    `  stored  ${difference.then ?? '(end of log)'}`,
    `  replay  ${difference.now ?? '(end of log)'}`,
    ...parts.map((part) => `  ${part}`),
    ...(parts.length === 0
      ? ['  the inputs and the build are the same, so this is a bug in chaos']
      : []),
  ];
}

type Built = Pick<RunFile, 'build' | 'versions' | 'images'>;

/** What of "the same build" is another, a line each. */
export function buildDifferences(then: Built, now: Built): readonly string[] {
  const parts = [
    ['kernel', then.build.kernel, now.build.kernel],
    ['engine', then.build.engine, now.build.engine],
    ['images', then.build.root, now.build.root],
    ['node', then.versions['node'], now.versions['node']],
  ] as const;
  const packages = Object.keys({ ...then.versions, ...now.versions })
    .filter((name) => !['node', 'kernel'].includes(name))
    .map((name) => [name, then.versions[name], now.versions[name]] as const);
  return [...parts, ...packages]
    .filter(([, was, is]) => was !== is)
    .map(([name, was, is]) => `${name}: was ${was ?? 'none'}, now ${is ?? 'none'}`);
}

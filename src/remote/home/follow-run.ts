import { join } from 'node:path';
import { ChaosError } from '../../errors.ts';
import type { Caller, Follow } from '../../runner/caller.ts';
import { judge } from '../../runner/judge.ts';
import {
  prepareRunDirectory,
  RECORD_FILES,
  takeRunDirectory,
  writeRunFile,
} from '../../runner/run-directory.ts';
import { withReports, type FinishedRun } from '../../runner/run.ts';
import { receiveArchive } from '../archive.ts';
import type { Order, RunEnd, RunNews } from '../calls.ts';
import type { Channel } from '../channel.ts';
import type { Connection } from './connection.ts';

type News = Channel<Order, RunNews>;
type Prepared = Extract<RunNews, { type: 'prepared' }>;

/**
 * What `run` is at home for a run on a lab host: it is shown as it goes on, its logs are fetched, and verdict and reports are made of
 * them here. Where they do not come whole, nothing of the run is in its directory.
 */
export async function followRun(
  connection: Connection,
  news: News,
  {
    caller,
    out,
    follow,
  }: { readonly caller: Caller; readonly out: string | undefined; readonly follow: Follow },
): Promise<FinishedRun> {
  let first = await news.next();
  for (; first.type !== 'prepared'; first = await news.next()) {
    if (first.type === 'line') caller.say(first.text);
  }
  // tables are called after it
  plainName(first.run.plan.name);
  using taken = takeRunDirectory(out, plainName(first.name), caller.environment);
  const directory = prepareRunDirectory(taken.path);
  let end: RunEnd | undefined;
  try {
    writeRunFile(directory, first.run);
    end = await show(news, first, follow, connection.on);
    return await fetchRun(connection, end, directory);
  } catch (error) {
    prepareRunDirectory(directory);
    if (end?.stays === true)
      caller.say(`the run was not downloaded; it is in ${connection.name}:${end.directory}`);
    throw error;
  }
}

/** A name that the lab host gives to something that is made here. */
export function plainName(name: string): string {
  if (/^[^./][^/]*$/u.test(name)) return name;
  throw new ChaosError(
    'cannot-run-here',
    `the lab host sent a path where a file name was expected: ${name}`,
  );
}

async function show(news: News, prepared: Prepared, follow: Follow, on: string): Promise<RunEnd> {
  let behindMs = prepared.ageMs ?? 0;
  using progress = await follow(prepared.run, () => performance.now() - behindMs);
  using _offer = { [Symbol.dispose]: progress.offerResume(() => news.send('resume')) };
  news.send('start');
  for (;;) {
    const next = await news.next();
    behindMs = next.ageMs ?? 0;
    if (next.type === 'end') return next;
    if (next.type === 'line') progress.say(next.text);
    if (next.type === 'engine') {
      progress.message(next.message.type === 'lab-open' ? { ...next.message, on } : next.message);
    }
  }
}

async function fetchRun(
  connection: Connection,
  end: RunEnd,
  directory: string,
): Promise<FinishedRun> {
  using channel = connection.open('fetch', end.directory);
  await receiveArchive(channel, directory, {
    // a log that is a link would put a file of this machine into the report
    isExpected: (name, isLink) =>
      isLink ? name.startsWith('lab/') : RECORD_FILES.includes(name.split('/')[0] ?? ''),
    // no program of the lab host gets the rights of this user
    modeMask: 0o1777,
  });
  const judged = judge(directory, { isOver: true });
  if (judged.report.digest !== end.digest) {
    throw new ChaosError(
      'cannot-run-here',
      `the downloaded event log of ${connection.name}:${end.directory} does not match the run: its checksum is ${judged.report.digest}, expected ${end.digest}`,
    );
  }
  channel.send('arrived');
  return {
    ...withReports(directory, judged),
    bug: end.isBug ? join(directory, 'engine-output.log') : null,
  };
}

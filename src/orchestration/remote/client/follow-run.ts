import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Caller, ProgressFactory } from '../../runner/caller.ts';
import { evaluateRunDirectory } from '../../runner/evaluate-run-directory.ts';
import {
  prepareRunDirectory,
  RECORD_FILES,
  acquireRunDirectory,
  writeRunFile,
} from '../../runner/directory/run-directory.ts';
import { finishWithReports, type FinishedRun } from '../../runner/run.ts';
import { decodeChunks, unpackArchive } from '../tar-stream.ts';
import type { ControlCommand, RemoteRunEnd, RunUpdate } from '../calls.ts';
import type { Channel } from '../channel.ts';
import type { LabHostConnection } from './connection.ts';

type RunChannel = Channel<ControlCommand, RunUpdate>;
type PreparedUpdate = Extract<RunUpdate, { type: 'prepared' }>;

interface FollowOptions {
  readonly caller: Caller;
  /** The local run directory, if the user chose one. */
  readonly out: string | undefined;
  readonly createProgress: ProgressFactory;
}

/**
 * The client side of a run on a lab host. It shows the progress, downloads the logs, and then evaluates the run and
 * writes the reports locally. If the download is incomplete, the run directory is left empty.
 */
export async function followRemoteRun(
  connection: LabHostConnection,
  updates: RunChannel,
  { caller, out, createProgress }: FollowOptions,
): Promise<FinishedRun> {
  let first = await updates.next();
  for (; first.type !== 'prepared'; first = await updates.next()) {
    if (first.type === 'line') caller.log(first.text);
  }
  // The plan name is used in the names of local table files.
  requirePlainFileName(first.run.plan.name);
  using reservedDirectory = acquireRunDirectory(out, requirePlainFileName(first.name), caller.environment);
  const directory = prepareRunDirectory(reservedDirectory.path);
  let end: RemoteRunEnd | undefined;
  try {
    writeRunFile(directory, first.run);
    end = await showProgress(updates, first, createProgress, connection.commandSuffix);
    return await fetchRun(connection, end, directory);
  } catch (error) {
    prepareRunDirectory(directory);
    if (end?.stays === true) caller.log(`the run was not downloaded; it is in ${connection.name}:${end.directory}`);
    throw error;
  }
}

/** Rejects a name from the lab host that is not a plain file name, because it is used to create local files. */
export function requirePlainFileName(name: string): string {
  if (/^[^.//][^/]*$/u.test(name)) return name;
  throw new ChaosError('cannot-run-here', `the lab host sent a path where a file name was expected: ${name}`);
}

async function showProgress(
  updates: RunChannel,
  prepared: PreparedUpdate,
  createProgress: ProgressFactory,
  commandSuffix: string,
): Promise<RemoteRunEnd> {
  let lagMs = prepared.ageMs ?? 0;
  using progress = await createProgress(prepared.run, () => performance.now() - lagMs);
  using _resumeHandler = { [Symbol.dispose]: progress.offerResume(() => updates.send('resume')) };
  updates.send('start');
  for (;;) {
    const next = await updates.next();
    lagMs = next.ageMs ?? 0;
    if (next.type === 'end') return next;
    if (next.type === 'line') progress.print(next.text);
    if (next.type === 'engine') {
      progress.handleMessage(next.message.type === 'lab-open' ? { ...next.message, commandSuffix } : next.message);
    }
  }
}

async function fetchRun(connection: LabHostConnection, end: RemoteRunEnd, directory: string): Promise<FinishedRun> {
  using channel = connection.open('fetch', end.directory);
  await receiveRunRecords(decodeChunks(channel), directory);
  const evaluated = evaluateRunDirectory(directory, { isFinished: true });
  if (evaluated.report.digest !== end.digest) {
    throw new ChaosError(
      'cannot-run-here',
      `the downloaded event log of ${connection.name}:${end.directory} does not match the run: its checksum is ${evaluated.report.digest}, expected ${end.digest}`,
    );
  }
  channel.send('received');
  return {
    ...finishWithReports(directory, evaluated),
    internalErrorLog: end.isBug ? join(directory, 'engine-output.log') : null,
  };
}

/** Unpacks the logs and mounted files of a run that took place on another machine. */
export function receiveRunRecords(
  chunks: Iterable<Buffer> | AsyncIterable<Buffer>,
  directory: string,
  { extraFiles = [], maxBytes }: { readonly extraFiles?: readonly string[]; readonly maxBytes?: number } = {},
): Promise<void> {
  const expected = [...RECORD_FILES, ...extraFiles];
  return unpackArchive(chunks, directory, {
    // Allow symbolic links only under lab/. If a log file were a link, the report could include a file from this
    // machine.
    isExpected: (name, isLink) => (isLink ? name.startsWith('lab/') : expected.includes(name.split('/')[0] ?? '')),
    // Drop setuid and setgid, so that no program from the other machine gets this user's privileges.
    modeMask: 0o1777,
    maxBytes,
  });
}

import { closeSync, constants, mkdirSync, openSync, readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { withFile } from '../../../base/linux/fs/with-file.ts';
import { errorCode, ChaosError } from '../../../base/errors/chaos-error.ts';
import { exists, readOrDefault, isFile } from '../../../base/linux/fs/read-or-default.ts';
import { tryLock } from '../../../base/linux/fs/file-lock.ts';
import { FRAMES_FILE } from '../../../base/linux/packet/frame-file.ts';
import { writeFileWithPathInError } from '../../../base/linux/fs/full-disk.ts';
import { serializeEngineFile } from '../../../experiment/run-file/engine-file.ts';
import { INPUT_DIRECTORY } from '../../../experiment/run-file/engine-input.ts';
import { RUN_GATE_PAGE } from '../../../results/report/batch/batch-files.ts';
import { JEPSEN_DIRECTORY } from '../../../results/report/jepsen-files.ts';
import { LOG_TIMES_FILE } from '../../../model/events/log-times.ts';
import { KEEP_LAB_FILE } from '../../../model/events/engine-message.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { convertOlderTargets } from '../../../experiment/plan/target/older-targets.ts';
import { userRuntimePath } from '../../../base/linux/paths/runtime-directory.ts';
import { makeDirectory } from '../../../base/linux/fs/make-directory.ts';
import { describeFileOwner } from '../../../base/linux/fs/ownership.ts';
import { removeIfEmpty, removeTree } from '../../../base/linux/fs/remove-tree.ts';
import { readTextFile } from '../../../base/linux/fs/text-file.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { ActiveRunRegistry } from '../../../lab/undo/active-runs.ts';
import { DEFAULT_REPORTS_DIRECTORY } from './output-names.ts';
import { ARCHIVE_ROOT, detectArchiveEncoding } from './archive-signature.ts';
import { isSummaryDirectory, RUN_SUMMARY_FILE } from '../bound/bound-entries.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

/**
 * The size limit for run.json. Its plan contains the resolved lab and trace data, which are many times larger than
 * their source files.
 */
const MAX_RUN_FILE_BYTES = 512 * 2 ** 20;

/** A placeholder file that reserves disk space for the final records of a run. */
export const RESERVE_FILE = '.spare';

/** The temporary directory of a replay that captures frames. */
export const FRAMES_REPLAY_DIRECTORY = '.replay';

/** The directory for the runs of `chaos why`. */
export const TRIALS_DIRECTORY = '.why';

/** Marks a finished run whose batch has not finished. */
export const UNFINISHED_BATCH_MARKER = 'unfinished-loop';

/**
 * The mode for all files of a run except its reports. They can contain secrets from node environments and mounted
 * files, so only the owner may read them, regardless of the umask. Reports follow the umask.
 */
export const OWNER_ONLY_MODE = { file: 0o600, directory: 0o700 } as const;

/** Other users can read the reports in a run directory, but cannot write to it. */
const RUN_DIRECTORY_MODE = 0o755;

/** The inputs and recordings of a run. host.ndjson comes last, because it holds the checksums. */
export const RECORD_FILES: readonly string[] = [
  'docker.json',
  'lab',
  'logs',
  'pcap',
  'probes',
  'engine-output.log',
  'undo.ndjson',
  LOG_TIMES_FILE,
  FRAMES_FILE,
  'events.ndjson',
  'events.ndjson.gz',
  'host.ndjson',
];

export const RUN_REPORT_FILES: readonly string[] = [
  'report.json',
  'report.html',
  'junit.xml',
  'summary.md',
  JEPSEN_DIRECTORY,
];

/** The files that a run writes into its directory. No other file in it is ever removed. */
const RUN_FILES = [
  'run.json',
  'engine.json',
  RUN_SUMMARY_FILE,
  ...RUN_REPORT_FILES,
  RUN_GATE_PAGE,
  ...RECORD_FILES,
  INPUT_DIRECTORY,
  FRAMES_REPLAY_DIRECTORY,
  TRIALS_DIRECTORY,
  'frames.pcapng',
  'control.sock',
  KEEP_LAB_FILE,
  'chaos-lab',
  RESERVE_FILE,
  UNFINISHED_BATCH_MARKER,
];

/** Formats a date in local time: `20261121-123705`. */
export function formatDirectoryTimestamp(date: Date): string {
  const pad = (n: number): string => n.toString().padStart(2, '0');
  const day = `${date.getFullYear()}${pad(date.getMonth() + 1)}${pad(date.getDate())}`;
  return `${day}-${pad(date.getHours())}${pad(date.getMinutes())}${pad(date.getSeconds())}`;
}

/** Creates a new directory. A suffix makes the name unique, for example for two runs in the same second. */
export function createUniqueDirectory(parent: string, name: string): string {
  makeDirectory(parent);
  for (let n = 1; ; n++) {
    const path = join(parent, n === 1 ? name : `${name}-${n}`);
    try {
      mkdirSync(path, { mode: RUN_DIRECTORY_MODE });
      return path;
    } catch (error) {
      const code = errorCode(error);
      if (code === 'EACCES') throw notWritableError(parent, error);
      if (code !== 'EEXIST') throw error;
    }
  }
}

/** Returns the parent for the run directories of a batch: `out`, or a new directory under reports/. */
export function createBatchDirectory(out: string | undefined): string {
  return out ?? createUniqueDirectory(DEFAULT_REPORTS_DIRECTORY, formatDirectoryTimestamp(new Date()));
}

function notWritableError(parent: string, cause: unknown): ChaosError {
  const owner = describeFileOwner(statSync(parent).uid);
  return new ChaosError('cannot-run-here', `only ${owner} can write runs to ${parent}`, {
    hint: 'choose another directory with --out DIR',
    cause,
  });
}

/**
 * Creates the directory and its parents.
 * @throws ChaosError 'usage' | 'cannot-run-here'
 */
function makeRunDirectory(path: string): void {
  makeDirectory(dirname(resolve(path)));
  makeDirectory(path, RUN_DIRECTORY_MODE);
}

/** Returns the registry of runs that currently have changes outside a sandbox. */
export function openUndoRegistry(environment: Environment): ActiveRunRegistry {
  return new ActiveRunRegistry(userRuntimePath(environment, 'chaos-runs'));
}

/** Returns the absolute paths of the run directories whose journals are still needed to undo changes. */
export function listPendingUndoDirectories(environment: Environment): readonly string[] {
  return openUndoRegistry(environment)
    .list()
    .map(({ run }) => run.runDirectory);
}

/**
 * Creates and locks a run directory. Rejects the directory of an earlier run while its undo journal is still needed.
 * @param out the directory. If undefined, a new one named after the ID is created under reports/.
 * @throws ChaosError 'usage'
 */
export function acquireRunDirectory(
  out: string | undefined,
  id: string,
  environment: Environment,
): Disposable & { readonly path: string } {
  const path = out ?? createUniqueDirectory(DEFAULT_REPORTS_DIRECTORY, id);
  if (listPendingUndoDirectories(environment).includes(resolve(path))) {
    throw new ChaosError('usage', `${path} contains a run whose changes have not been undone yet`, {
      hint: 'run: chaos cleanup, or choose another directory with --out',
    });
  }
  makeRunDirectory(path);
  const lock = lockRunDirectory(path);
  return {
    path,
    [Symbol.dispose]: () => {
      if (out === undefined) removeIfEmpty(path);
      lock[Symbol.dispose]();
    },
  };
}

/**
 * Locks a directory until the result is disposed or this process ends. Without the lock, a later run would empty it.
 * @throws ChaosError 'usage'
 */
export function lockRunDirectory(path: string): Disposable {
  const fd = openSync(path, 'r');
  if (tryLock(fd) === 'busy') {
    closeSync(fd);
    throw new ChaosError('usage', `another run is writing to ${path}`, {
      hint: 'wait for it to finish, or choose another directory with --out',
    });
  }
  // On a file system without locks, assume that no other run uses the directory.
  return { [Symbol.dispose]: () => closeSync(fd) };
}

/** Returns true if a run is currently writing to this directory. */
export function isRunDirectoryLocked(path: string): boolean {
  return withFile(path, 'r', (fd) => tryLock(fd) === 'busy');
}

/**
 * Creates a run directory, or removes the files of an earlier run from it. A non-empty directory without a run is
 * rejected.
 */
export function prepareRunDirectory(path: string): string {
  const absolute = resolve(path);
  makeRunDirectory(path);
  const existing = readdirSync(absolute);
  if (existing.length > 0 && !existing.includes('run.json') && !existing.includes(RUN_SUMMARY_FILE)) {
    throw new ChaosError('usage', `${path} is not empty and is not the directory of a single run`, {
      hint: 'choose a new or empty directory',
    });
  }
  removeRunFiles(absolute);
  return absolute;
}

/** Removes the files that identify a run last, so that an interrupted removal can be repeated. */
function removeRunFiles(path: string): void {
  const markerFiles = ['engine.json', 'run.json', RUN_SUMMARY_FILE];
  const names = readdirSync(path).filter(isRunFileName);
  names.sort((a, b) => markerFiles.indexOf(a) - markerFiles.indexOf(b));
  for (const name of names) removeTree(join(path, name));
}

/** Returns true for a file of a run, and for its temporary version. */
export function isRunFileName(name: string): boolean {
  return RUN_FILES.includes(name.replace(/(?:\.\d+)?\.new$/u, ''));
}

export function writeRunFile(runDirectory: string, run: RunFile): void {
  const files = {
    'run.json': `${JSON.stringify(run, null, 2)}\n`,
    'engine.json': serializeEngineFile(run),
  };
  for (const [name, text] of Object.entries(files)) {
    const path = join(runDirectory, name);
    // Remove an existing file instead of overwriting it. It may belong to another user, who could then read the new
    // content.
    rmSync(path, { force: true });
    // Once engine.json exists, the directory counts as a run. run.json must then identify it, even after a power failure.
    writeFileWithPathInError(path, text, { flag: 'wx', mode: OWNER_ONLY_MODE.file, flush: name === 'run.json' });
  }
}

/**
 * Removes a run's files, and its directory if nothing else is in it.
 * @throws ChaosError 'usage' if another process is writing to the directory
 */
export function removeRun(path: string): void {
  using _lock = lockRunDirectory(path);
  removeRunFiles(path);
  removeIfEmpty(path);
}

/** Creates an empty capture file. Its presence tells the engine to record every packet. */
export function requestFrameCapture(runDirectory: string): void {
  writeFileWithPathInError(join(runDirectory, FRAMES_FILE), '', { mode: OWNER_ONLY_MODE.file });
}

/** Reads run.json from a run directory that the user named. */
export function readRunFile(runDirectory: string): RunFile {
  const path = join(runDirectory, 'run.json');
  checkRunReadable(runDirectory, path);
  if (!exists(path)) {
    rejectArchive(runDirectory);
    throw missingRunError(runDirectory);
  }
  const run = (parseJson(path) ?? {}) as Partial<RunFile>;
  const schema: unknown = run.schema;
  if (schema === undefined) throw missingFieldError(path, 'schema');
  if (schema !== 'chaos.run/1') {
    throw new ChaosError(
      'not-found',
      `${path} is not a run file that this version of chaos can read (schema ${String(run.schema)})`,
    );
  }
  if (run.plan === undefined) throw missingFieldError(path, 'plan');
  return { ...(run as RunFile), plan: convertOlderTargets(run.plan) };
}

function missingFieldError(path: string, field: string): ChaosError {
  return new ChaosError(
    'not-found',
    `${path} has no '${field}' field; the file is damaged or was not written by chaos`,
  );
}

/** The error for a command that needs the files of a run that has only its summary. */
export function summaryOnlyError(path: string): ChaosError {
  return new ChaosError('not-found', `only the summary of the run in ${path} was kept`, {
    hint: `to get its logs and reports, repeat the run with the command in ${join(path, RUN_SUMMARY_FILE)} (run.command)`,
  });
}

function missingRunError(path: string): ChaosError {
  if (isSummaryDirectory(path)) return summaryOnlyError(path);
  if (isFile(path)) {
    return new ChaosError('not-found', `${path} is a file, not a run directory`, {
      hint: /\.ya?ml$/iu.test(path)
        ? `to check a scenario for mistakes, use ${formatShellCommand(['chaos', 'validate', path])}; to run it, use ${formatShellCommand(['chaos', 'run', path])}`
        : 'if it is a zip or tar file of a run, extract it and pass the path of the run directory',
    });
  }
  const problem = exists(path) ? 'is not a run directory (it has no run.json)' : 'does not exist';
  return new ChaosError('not-found', `${path} ${problem}`, {
    hint: 'give a run directory, such as one in reports/',
  });
}

/** @throws ChaosError 'usage' that explains how to use an exported run with a command that needs a run directory */
function rejectArchive(path: string): void {
  if (readOrDefault(undefined, () => detectArchiveEncoding(path)) === undefined) return;
  const tar = formatShellCommand(['tar', '-xf', path]);
  throw new ChaosError('usage', `${path} is an exported run, but this command needs a run directory`, {
    hint: [
      `to replay it: ${formatShellCommand(['chaos', 'replay', path, '--trust'])}`,
      `to read it (check, report): ${tar} ${ARCHIVE_ROOT}/run`,
      `to run its own code (why, pcap, debug): ${tar}, then ${ARCHIVE_ROOT}/program/dist/cli/main.js COMMAND ${ARCHIVE_ROOT}/run`,
    ].join('\n        '),
  });
}

/** @throws ChaosError 'not-found' that names the owner of the run */
function checkRunReadable(runDirectory: string, path: string): void {
  try {
    closeSync(openSync(path, constants.O_NONBLOCK));
  } catch (cause) {
    if (errorCode(cause) !== 'EACCES') return;
    const { uid } = readOrDefault(undefined, () => statSync(path)) ?? statSync(runDirectory);
    throw new ChaosError('not-found', `only ${describeFileOwner(uid)} can read ${path}`, {
      hint: `use sudo chaos ..., or open ${join(runDirectory, 'report.html')}`,
      cause,
    });
  }
}

function parseJson(path: string): unknown {
  const text = readTextFile(path, { maxBytes: MAX_RUN_FILE_BYTES });
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new ChaosError('not-found', `${path} is not valid JSON; it may be truncated`, { cause });
  }
}

/**
 * Returns the path of report.html. Returns the report in JSON if there is no page, because only the summary was kept or
 * chaos runs from source.
 */
export function findReportPath(runDirectory: string): string {
  const page = join(runDirectory, 'report.html');
  return exists(page) ? page : findReportJson(runDirectory);
}

/** Returns the path of a run's report.json, or of its summary if only that was kept. */
export function findReportJson(runDirectory: string): string {
  return join(runDirectory, isSummaryDirectory(runDirectory) ? RUN_SUMMARY_FILE : 'report.json');
}

/** Returns the path relative to `cwd`, unless that goes up more than one level. */
export function shortenPath(path: string, cwd: string): string {
  const relativePath = relative(cwd, path);
  if (relativePath === '') return '.';
  return relativePath.startsWith('../..') ? path : relativePath;
}

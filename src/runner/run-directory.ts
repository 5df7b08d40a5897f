import {
  closeSync,
  constants,
  mkdirSync,
  openSync,
  readdirSync,
  rmdirSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { ChaosError } from '../errors/chaos-error.ts';
import { exists, readOrDefault } from '../linux/fs/read-or-default.ts';
import { tryLock } from '../linux/fs/file-lock.ts';
import { FRAMES_FILE } from '../linux/packet/frame-file.ts';
import { writeFileWithPathInError } from '../linux/fs/full-disk.ts';
import { serializeEngineFile } from '../events/engine-file.ts';
import { LOG_TIMES_FILE } from '../events/log-times.ts';
import { KEEP_LAB_FILE } from '../events/engine-message.ts';
import type { RunFile } from '../events/run-file.ts';
import { userRuntimePath } from '../linux/paths/runtime-directory.ts';
import { makeDirectory } from '../linux/fs/make-directory.ts';
import { describeFileOwner } from '../linux/fs/ownership.ts';
import { removeTree } from '../linux/fs/remove-tree.ts';
import { readTextFile } from '../linux/fs/text-file.ts';
import { formatShellCommand } from '../report/format-values.ts';
import { ActiveRunRegistry } from '../undo/active-runs.ts';
import { ARCHIVE_ROOT, detectArchiveEncoding, isFile } from './archive-signature.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** A plan holds its lab and its traces, resolved: many times what their files say. */
const MAX_RUN_BYTES = 512 * 2 ** 20;

/** Space that a run keeps for its last words. */
export const RESERVE_FILE = '.spare';

/** Where a run is made again for its frames, as long as that takes. */
export const FRAMES_REPLAY_DIRECTORY = '.replay';

/** Where `chaos why` keeps its runs. */
export const TRIALS_DIRECTORY = '.why';

/** Of a run that is done, while the loop that it belongs to is not. */
export const UNFINISHED_BATCH_MARKER = 'unfinished-loop';

/**
 * The environment of nodes and the files that a lab binds are in all that a run writes but its reports: it is for its
 * owner alone, whatever the umask. Reports are for whom the umask lets.
 */
export const OWNER_ONLY_MODE = { file: 0o600, directory: 0o700 } as const;

/** Others may look into a run directory for its reports, and put nothing there. */
const RUN_DIRECTORY_MODE = 0o755;

/** What a run was given and has recorded; host.ndjson, which seals it, last. */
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
];

/** What a run writes into its directory; nothing else in there is ever removed. */
const RUN_FILES = [
  'run.json',
  'engine.json',
  ...RUN_REPORT_FILES,
  ...RECORD_FILES,
  'events.ndjson.gz.new',
  FRAMES_REPLAY_DIRECTORY,
  TRIALS_DIRECTORY,
  'frames.pcapng',
  'control.sock',
  KEEP_LAB_FILE,
  'chaos-lab',
  RESERVE_FILE,
  UNFINISHED_BATCH_MARKER,
];

/** `20261121-123705`, local time as people see it on their clock */
export function formatDirectoryTimestamp(date: Date): string {
  const pad = (n: number): string => n.toString().padStart(2, '0');
  const day = `${date.getFullYear().toString()}${pad(date.getMonth() + 1)}${pad(date.getDate())}`;
  return `${day}-${pad(date.getHours())}${pad(date.getMinutes())}${pad(date.getSeconds())}`;
}

/** Make a directory under reports/ that was not there: of two runs in one second each gets its own. */
export function createUniqueDirectory(parent: string, name: string): string {
  makeDirectory(parent);
  for (let n = 1; ; n++) {
    const path = join(parent, n === 1 ? name : `${name}-${n.toString()}`);
    try {
      mkdirSync(path, { mode: RUN_DIRECTORY_MODE });
      return path;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'EACCES') throw notWritableError(parent, error);
      if (code !== 'EEXIST') throw error;
    }
  }
}

function notWritableError(parent: string, cause: unknown): ChaosError {
  const owner = describeFileOwner(statSync(parent).uid);
  return new ChaosError('cannot-run-here', `only ${owner} can write runs to ${parent}`, {
    hint: 'choose another directory with --out DIR',
    cause,
  });
}

/** @throws ChaosError 'usage' | 'cannot-run-here' */
function makeRunDirectory(path: string): void {
  makeDirectory(dirname(resolve(path)));
  makeDirectory(path, RUN_DIRECTORY_MODE);
}

/** Nothing was run, so nothing was written there. */
export function removeIfEmpty(path: string): void {
  try {
    rmdirSync(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ENOTEMPTY' && code !== 'ENOENT') throw error;
  }
}

/** Runs that act outside a sandbox, as long as they do. */
export function openUndoRegistry(environment: Environment): ActiveRunRegistry {
  return new ActiveRunRegistry(userRuntimePath(environment, 'chaos-runs'));
}

/**
 * Make the directory of a run, and keep others out of it. An earlier run's is not taken while its journal is all that knows what is
 * to be undone.
 * @param out undefined: a new one under reports/, with the id as its name
 * @throws ChaosError 'usage'
 */
export function acquireRunDirectory(
  out: string | undefined,
  id: string,
  environment: Environment,
): Disposable & { readonly path: string } {
  const path = out ?? createUniqueDirectory('reports', id);
  const hasPendingUndo = openUndoRegistry(environment)
    .list()
    .some(({ run }) => run.runDirectory === resolve(path));
  if (hasPendingUndo) {
    throw new ChaosError('usage', `${path} contains a run whose changes have not been undone yet`, {
      hint: 'chaos cleanup, or choose another directory with --out',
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
 * Keep other runs out of a directory until this is disposed of, or this process ends: one that came later would empty it.
 * @throws ChaosError 'usage'
 */
export function lockRunDirectory(path: string): Disposable {
  const fd = openSync(path, 'r');
  if (tryLock(fd) === 'taken') {
    closeSync(fd);
    throw new ChaosError('usage', `another run is writing to ${path}`, {
      hint: 'wait for it to finish, or choose another directory with --out',
    });
  }
  // a file system without locks: as if there were nobody else
  return { [Symbol.dispose]: () => closeSync(fd) };
}

/** Does a run write to this directory now? */
export function isRunDirectoryLocked(path: string): boolean {
  const fd = openSync(path, 'r');
  try {
    return tryLock(fd) === 'taken';
  } finally {
    closeSync(fd);
  }
}

/**
 * Make the directory of a run. One that holds an earlier run is emptied of that run's files; one that holds anything
 * else is refused.
 */
export function prepareRunDirectory(path: string): string {
  const absolute = resolve(path);
  makeRunDirectory(path);
  const existing = readdirSync(absolute);
  if (existing.length > 0 && !existing.includes('run.json')) {
    throw new ChaosError('usage', `${path} is not empty and is not a run directory`, {
      hint: 'choose a new or empty directory',
    });
  }
  for (const name of RUN_FILES) removeTree(join(absolute, name));
  return absolute;
}

export function writeRunFile(runDirectory: string, run: RunFile): void {
  const files = {
    'run.json': `${JSON.stringify(run, null, 2)}\n`,
    'engine.json': serializeEngineFile(run),
  };
  for (const [name, text] of Object.entries(files)) {
    const path = join(runDirectory, name);
    // whoever made a file that is there could read what is written to it
    rmSync(path, { force: true });
    writeFileWithPathInError(path, text, { flag: 'wx', mode: OWNER_ONLY_MODE.file });
  }
}

/**
 * Remove the run that is in a directory, and the directory where nothing of anybody else is in it. What tells that it is a run
 * goes last: a removal that is cut short is done again.
 * @throws ChaosError 'usage' where somebody writes to it
 */
export function removeRun(path: string): void {
  using _lock = lockRunDirectory(path);
  const markerFiles = ['engine.json', 'run.json'];
  for (const name of [...RUN_FILES.filter((file) => !markerFiles.includes(file)), ...markerFiles]) {
    removeTree(join(path, name));
  }
  removeIfEmpty(path);
}

/** Have the run that is to come here keep every frame. */
export function requestFrameCapture(runDirectory: string): void {
  writeFileWithPathInError(join(runDirectory, FRAMES_FILE), '', { mode: OWNER_ONLY_MODE.file });
}

/** The run.json of a run directory that a user named. */
export function readRunFile(runDirectory: string): RunFile {
  const path = join(runDirectory, 'run.json');
  checkRunReadable(runDirectory, path);
  if (!exists(path)) {
    rejectArchive(runDirectory);
    throw missingRunError(runDirectory);
  }
  const run = (parseJson(path) ?? {}) as Partial<RunFile>;
  if (run.schema !== 'chaos.run/1') {
    throw new ChaosError(
      'not-found',
      `${path} is not a run file that this version of chaos can read (schema ${String(run.schema)})`,
    );
  }
  if (run.plan === undefined) {
    throw new ChaosError('not-found', `${path} contains no plan; it may have been edited`);
  }
  return run as RunFile;
}

function missingRunError(path: string): ChaosError {
  if (isFile(path)) {
    return new ChaosError('not-found', `${path} is a file, not a run directory`, {
      hint: /\.ya?ml$/iu.test(path)
        ? `to check a scenario for mistakes, use ${formatShellCommand(['chaos', 'validate', path])}; to run it, use ${formatShellCommand(['chaos', 'run', path])}`
        : 'if it is a zip or tar file of a run, unpack it and give the directory',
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
  throw new ChaosError(
    'usage',
    `${path} is an exported run, but this command needs a run directory`,
    {
      hint: [
        `to replay it: ${formatShellCommand(['chaos', 'replay', path, '--trust'])}`,
        `to read it (check, report): ${tar} ${ARCHIVE_ROOT}/run`,
        `to run its own code (why, pcap, debug): ${tar}, then ${ARCHIVE_ROOT}/program/dist/cli/main.js COMMAND ${ARCHIVE_ROOT}/run`,
      ].join('\n        '),
    },
  );
}

/** @throws ChaosError 'not-found' that says whose run it is */
function checkRunReadable(runDirectory: string, path: string): void {
  try {
    closeSync(openSync(path, constants.O_NONBLOCK));
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'EACCES') return;
    const { uid } = readOrDefault(undefined, () => statSync(path)) ?? statSync(runDirectory);
    throw new ChaosError('not-found', `only ${describeFileOwner(uid)} can read ${path}`, {
      hint: `use sudo chaos ..., or open ${join(runDirectory, 'report.html')}`,
      cause,
    });
  }
}

function parseJson(path: string): unknown {
  const text = readTextFile(path, { maxBytes: MAX_RUN_BYTES });
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new ChaosError('not-found', `${path} is not valid JSON; it may be truncated`, { cause });
  }
}

/** The report that people read: run from the sources there is no page. */
export function findReportPath(runDirectory: string): string {
  const page = join(runDirectory, 'report.html');
  return exists(page) ? page : join(runDirectory, 'report.json');
}

/** As short as a path can be said from here. */
export function shortenPath(path: string, cwd: string): string {
  const short = relative(cwd, path);
  return short === '' ? '.' : short.startsWith('../..') ? path : short;
}

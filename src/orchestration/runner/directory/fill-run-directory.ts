import { chmodSync, mkdirSync, statSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { listBoundPaths, planCopies } from '../../../model/topology/plan-copies.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { PROMISED_RECORDS, type RunFile } from '../../../experiment/run-file/run-file.ts';
import { copyBoundFiles, withoutSpecialFiles } from '../bound/bound-entries.ts';
import { isSameBoundCopy, normalizeBoundFiles } from '../bound/bound-files.ts';
import type { ClientContext } from '../caller.ts';
import { hashRunSources } from './run-sources.ts';
import { OWNER_ONLY_MODE, prepareRunDirectory, writeRunFile } from './run-directory.ts';

/**
 * Returns true if a stored run used the same plan, and the same content in the files that are mounted into nodes. File
 * locations and warnings are ignored.
 */
export function matchesPlan(directory: string, run: RunFile, plan: Plan): boolean {
  const { topology, copies } = planCopies(withoutSpecialFiles(plan.topology));
  return (
    isDeepStrictEqual(toComparablePlan(run.plan), toComparablePlan({ ...plan, topology })) &&
    copies.every(({ from, to }) => isSameBoundCopy(from, join(directory, to)))
  );
}

function toComparablePlan(plan: Plan): unknown {
  const ignoredKeys = ['file', 'position', 'notHonoured', 'drawing', 'secrets', 'trackedFiles'];
  return JSON.parse(JSON.stringify(plan, (key, value: unknown) => (ignoredKeys.includes(key) ? undefined : value)));
}

/** A run whose directory has been written. */
export interface PreparedRun {
  /** An absolute path. */
  readonly directory: string;
  readonly run: RunFile;
}

/**
 * Creates a run directory with everything that the run needs: run.json and a copy of every file that is mounted into a
 * node.
 */
export function fillRunDirectory(
  path: string,
  runFields: Omit<RunFile, 'schema'>,
  client?: ClientContext,
): PreparedRun {
  const directory = prepareRunDirectory(path);
  // Only the owner may read these directories. The original of a copied file may have been protected by its parent
  // directory or its group, and daemons write their configuration to their logs.
  for (const name of ['lab', 'logs']) {
    mkdirSync(join(directory, name), { mode: OWNER_ONLY_MODE.directory });
  }
  const { topology, copies } = planCopies(withoutSpecialFiles(runFields.plan.topology));
  for (const { from, to } of copies) {
    mkdirSync(dirname(join(directory, to)), { recursive: true });
    copyBoundFiles(from, join(directory, to), directory);
  }
  normalizeBoundFiles(topology, directory);
  for (const { name, target } of client?.links ?? []) addSymlink(join(directory, name), target);
  const plan = { ...runFields.plan, topology };
  // The files of a batch and those of a client arrive under temporary names.
  const boundPaths =
    runFields.boundPaths ?? (client === undefined ? listBoundPaths({ topology, copies }) : (client.boundPaths ?? {}));
  const runFile: RunFile = {
    schema: 'chaos.run/1',
    records: PROMISED_RECORDS,
    ...runFields,
    plan,
    boundPaths,
  };
  // A run with a pause gets no input checksums, because the user may change the lab manually during the pause.
  const hasReproducibleInputs = runFields.pauseAt === null;
  const run = hasReproducibleInputs
    ? { ...runFile, sources: hashRunSources(runFile, join(directory, 'lab')) }
    : runFile;
  writeRunFile(directory, run);
  return { directory, run };
}

/** Creates a symbolic link, even in the copy of a read-only directory. */
function addSymlink(path: string, target: string): void {
  const { mode } = statSync(dirname(path));
  chmodSync(dirname(path), OWNER_ONLY_MODE.directory);
  symlinkSync(target, path);
  chmodSync(dirname(path), mode);
}

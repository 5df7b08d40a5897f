import { closeSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { isResourceExhausted } from '../../../base/linux/fs/read-or-default.ts';
import { isLocked, acquireLockFile } from '../../../base/linux/fs/file-lock.ts';
import { makePrivateDirectory, listOwnedEntries } from '../../../base/linux/fs/ownership.ts';
import { removeTree } from '../../../base/linux/fs/remove-tree.ts';
import { userRuntimePath } from '../../../base/linux/paths/runtime-directory.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { didYouMean } from '../../../base/text/suggest-name.ts';

/** A lab that `chaos lab up` keeps running. Its directory contains run.json, control.sock, holder.json and logs/. */
export interface BackgroundLab {
  readonly name: string;
  readonly directory: string;
  readonly socket: string;
  /** True while a process is starting or running the lab. Otherwise only the lab's files remain. */
  readonly isHeld: boolean;
  /** The owner process, which keeps the lab running. Null while the lab is being prepared, and after it has ended. */
  readonly pid: number | null;
  readonly file: string;
  readonly startedAt: string;
  /** The error message that the owner process recorded, if any. */
  readonly failure: string | null;
}

/** The content of holder.json, which describes the process that keeps the lab running. */
interface LabOwnerRecord {
  readonly pid: number;
  readonly startedAt: string;
  readonly failure?: string | null;
}

/** Returns the directory that contains one subdirectory per background lab. */
function labsDirectory(environment: Environment): string {
  return userRuntimePath(environment, 'chaos-labs');
}

export function makeLabsDirectory(environment: Environment): string {
  const directory = labsDirectory(environment);
  makePrivateDirectory(directory);
  return directory;
}

/** Lists every lab that has a directory, including labs whose owner process has died. */
export function listBackgroundLabs(environment: Environment): BackgroundLab[] {
  const parent = labsDirectory(environment);
  return listOwnedEntries(parent)
    .filter((name) => !name.startsWith('.'))
    .map((name) => readBackgroundLab(join(parent, name), name));
}

/** Records this process as the owner of a lab. */
export function writeOwnerRecord(directory: string, startedAt: string, failure: string | null = null): void {
  const owner: LabOwnerRecord = { pid: process.pid, startedAt, failure };
  writeFileSync(join(directory, 'holder.json'), JSON.stringify(owner));
}

function readBackgroundLab(directory: string, name: string): BackgroundLab {
  const isHeld = isLocked(labLockPath(directory));
  const common = { name, directory, isHeld, socket: join(directory, 'control.sock') };
  const readJson = (file: string): unknown => JSON.parse(readFileSync(join(directory, file), 'utf8'));
  try {
    const { pid, startedAt, failure = null } = readJson('holder.json') as LabOwnerRecord;
    const { file } = (readJson('run.json') as RunFile).plan.topology;
    return { ...common, pid: isHeld ? pid : null, file, startedAt, failure };
  } catch (error) {
    if (isResourceExhausted(error)) throw error;
    return { ...common, pid: null, file: '', startedAt: '', failure: null };
  }
}

/** The lock file is next to the lab directory, because the directory is removed and recreated. */
export function labLockPath(directory: string): string {
  return join(dirname(directory), `.${basename(directory)}.lock`);
}

/**
 * Atomically reserves a lab's name. The lock lasts while any process has the returned descriptor open. Returns
 * undefined if the name is taken.
 */
export function tryLockLab(directory: string): number | undefined {
  return acquireLockFile(labLockPath(directory));
}

/** Removes a lab's files. While the lab is locked, only its owner process may call this. */
export function removeLab(directory: string): void {
  removeTree(directory);
  rmSync(labLockPath(directory), { force: true });
}

/** Removes the files of a lab that has ended. Returns false if the lab has been started again in the meantime. */
export function removeStaleLab(directory: string): boolean {
  const lock = tryLockLab(directory);
  if (lock === undefined) return false;
  removeLab(directory);
  closeSync(lock);
  return true;
}

/** Finds a running lab by name. Without a name, returns the only running lab. */
export function findBackgroundLab(environment: Environment, name: string | undefined): BackgroundLab {
  const labs = listBackgroundLabs(environment).filter((lab) => lab.isHeld);
  const names = labs.map((lab) => lab.name);
  if (name === undefined) {
    const [onlyLab] = labs;
    if (onlyLab !== undefined && labs.length === 1) return onlyLab;
    throw labs.length === 0
      ? new ChaosError('not-found', 'no lab is running', {
          hint: 'run: chaos lab up -d FILE. To enter a scenario, use chaos debug RUN or chaos run --pause-at STEP',
        })
      : new ChaosError('usage', `several labs are running: ${names.join(', ')}`, {
          hint: 'select one with --lab NAME',
        });
  }
  const found = labs.find((lab) => lab.name === name);
  if (found !== undefined) return found;
  throw new ChaosError('not-found', `no lab named ${name} is running`, {
    hint: didYouMean(name, names) ?? 'chaos lab list',
  });
}

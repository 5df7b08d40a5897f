import { closeSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ChaosError } from '../../errors.ts';
import { isShortage } from '../../host/absent.ts';
import { isLocked, takeLockFile } from '../../host/file-lock.ts';
import { makeOwnDirectory, namesOfOurs } from '../../host/ownership.ts';
import { removeTree } from '../../host/remove-tree.ts';
import { placeOfUser } from '../../host/runtime-directory.ts';
import type { RunFile } from '../../record/run-file.ts';
import { nearName } from '../../scenario/near-name.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** A lab that `chaos lab up` holds. Its directory has run.json, control.sock, holder.json, logs/. */
export interface HeldLab {
  readonly name: string;
  readonly directory: string;
  readonly socket: string;
  /** somebody holds it, or is bringing it up; otherwise the lab is gone, and this is what is left of it */
  readonly isHeld: boolean;
  /** the process that holds it; null while it is being prepared, and when it is gone */
  readonly pid: number | null;
  readonly file: string;
  readonly startedAt: string;
  /** why it is gone, as its holder said; null: he did not, or it is not gone */
  readonly failure: string | null;
}

export interface Holder {
  readonly pid: number;
  readonly startedAt: string;
  readonly failure: string | null;
}

/** The directory of all held labs. */
export function labsDirectory(environment: Environment): string {
  return placeOfUser(environment, 'chaos-labs');
}

export function makeLabsDirectory(environment: Environment): string {
  const directory = labsDirectory(environment);
  makeOwnDirectory(directory);
  return directory;
}

/** Every lab with a directory, those with a dead holder included. */
export function heldLabs(environment: Environment): HeldLab[] {
  const parent = labsDirectory(environment);
  return namesOfOurs(parent)
    .filter((name) => !name.startsWith('.'))
    .flatMap((name) => readLab(join(parent, name), name));
}

function readLab(directory: string, name: string): HeldLab[] {
  const isHeld = isLocked(lockOf(directory));
  const known = { name, directory, isHeld, socket: join(directory, 'control.sock') };
  try {
    const {
      pid,
      startedAt,
      failure = null,
    } = JSON.parse(readFileSync(join(directory, 'holder.json'), 'utf8')) as Partial<Holder> &
      Omit<Holder, 'failure'>;
    const run = JSON.parse(readFileSync(join(directory, 'run.json'), 'utf8')) as RunFile;
    const { file } = run.plan.topology;
    return [{ ...known, pid: isHeld ? pid : null, file, startedAt, failure }];
  } catch (error) {
    if (isShortage(error)) throw error;
    return [{ ...known, pid: null, file: '', startedAt: '', failure: null }];
  }
}

/** Beside its directory, because that comes and goes. */
export function lockOf(directory: string): string {
  return join(dirname(directory), `.${basename(directory)}.lock`);
}

/**
 * Take the name of a lab, for as long as the descriptor is open in whatever process. Undefined where somebody has it: to
 * look and to take are one step.
 */
export function takeLabName(directory: string): number | undefined {
  return takeLockFile(lockOf(directory));
}

/** What a lab has outside of its processes goes: by who holds it, or once nobody does. */
export function removeLab(directory: string): void {
  removeTree(directory);
  rmSync(lockOf(directory), { force: true });
}

/** What a lab that is gone has left; false: somebody has brought it up again since we looked. */
export function removeStale(directory: string): boolean {
  const lock = takeLabName(directory);
  if (lock === undefined) return false;
  removeLab(directory);
  closeSync(lock);
  return true;
}

/** The lab that a user means: by name, or the only one there is. */
export function findLab(environment: Environment, name: string | undefined): HeldLab {
  const labs = heldLabs(environment).filter((lab) => lab.isHeld);
  const names = labs.map((lab) => lab.name);
  if (name === undefined) {
    const [only] = labs;
    if (only !== undefined && labs.length === 1) return only;
    throw labs.length === 0
      ? new ChaosError('not-found', 'no lab is running', {
          hint: 'chaos lab up -d FILE. To enter a scenario, use chaos debug RUN or chaos run --pause-at STEP',
        })
      : new ChaosError('usage', `several labs are running: ${names.join(', ')}`, {
          hint: 'select one with --lab NAME',
        });
  }
  const found = labs.find((lab) => lab.name === name);
  if (found !== undefined) return found;
  const near = nearName(name, names);
  throw new ChaosError('not-found', `no lab named ${name} is running`, {
    hint: near === undefined ? 'chaos lab list' : `did you mean ${near}?`,
  });
}

import { readFileSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readOrDefault } from '../linux/fs/read-or-default.ts';
import { makePrivateDirectory, listOwnedEntries } from '../linux/fs/ownership.ts';
import { isAlive } from '../linux/process/processes.ts';
import type { ProcessRef } from './undo-action.ts';

/** A run that acts outside a sandbox, while it does, and until all of it is undone. */
export interface ActiveRun {
  /** absolute; undo.ndjson is in it */
  readonly runDirectory: string;
  readonly runner: ProcessRef;
  /** leader of the session that the engine and the commands that it starts are in; null: not started yet */
  readonly engine: ProcessRef | null;
}

/** One small file per run, in a directory that belongs to this user alone: whoever reads it does what it leads to. */
export class ActiveRunRegistry {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Gives the file. */
  add(run: ActiveRun): string {
    const { pid, startTicks } = run.runner;
    const file = join(this.#directory, `${pid}-${startTicks}-${nextNumber()}`);
    for (;;) {
      // the last run of another process may take the directory with it at any moment
      try {
        makePrivateDirectory(this.#directory);
        writeActiveRun(file, run);
        return file;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      }
    }
  }

  list(): readonly { readonly file: string; readonly run: ActiveRun }[] {
    return listOwnedEntries(this.#directory)
      .filter((name) => !name.endsWith('.part'))
      .map((name) => join(this.#directory, name))
      .flatMap((file) => {
        const run = readActiveRun(file);
        return run === undefined ? [] : [{ file, run }];
      });
  }
}

let lastNumber = 0;

/** One runner may have several runs. */
function nextNumber(): number {
  return ++lastNumber;
}

/** Whole or not at all. */
export function writeActiveRun(file: string, run: ActiveRun): void {
  const temporaryPath = `${file}.part`;
  writeFileSync(temporaryPath, JSON.stringify(run), { mode: 0o600 });
  renameSync(temporaryPath, file);
}

/** undefined: it is over */
export function readActiveRun(file: string): ActiveRun | undefined {
  const text = readOrDefault(undefined, () => readFileSync(file, 'utf8'));
  return text === undefined ? undefined : (JSON.parse(text) as ActiveRun);
}

/** The last one takes the directory with it. */
export function removeActiveRun(file: string): void {
  rmSync(file, { force: true });
  try {
    rmdirSync(dirname(file));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // another run has come, or another one has removed it
    if (code !== 'ENOTEMPTY' && code !== 'ENOENT') throw error;
  }
}

/** Does anybody still act, or see to it that what was done is undone? */
export function isRunActive({ runner, engine }: ActiveRun): boolean {
  return isAlive(runner) || (engine !== null && isAlive(engine));
}

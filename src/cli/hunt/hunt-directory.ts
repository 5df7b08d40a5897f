import { appendFileSync, existsSync, readdirSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ChaosError } from '../../errors/chaos-error.ts';
import { makeDirectory } from '../../linux/fs/make-directory.ts';
import { removeTree } from '../../linux/fs/remove-tree.ts';
import {
  createUniqueDirectory,
  DEFAULT_REPORTS_DIRECTORY,
  formatDirectoryTimestamp,
  HUNT_JOURNAL_FILE,
  lockRunDirectory,
  OWNER_ONLY_MODE,
} from '../../runner/run-directory.ts';

/** The runs in progress. */
const RUNS_DIRECTORY = '.runs';

/** The results of a hunt. A later hunt in the same directory replaces them, and removes nothing else. */
const RESULT_PATTERN =
  /^(?:hunt\.(?:json|html)|junit\.xml|(?:finding|unconfirmed|inconclusive|dropped)-\d+(?:\.yml)?|baseline|control-baseline|\.runs)(?:\.new)?$/u;

/** The directory of one hunt, which is locked while the hunt runs. */
export class HuntDirectory implements Disposable {
  readonly path: string;
  readonly #lock: Disposable;

  /** @throws ChaosError 'usage' if the directory has other content, or if another hunt is using it */
  constructor(out: string | undefined, scenario: string) {
    const name = `${formatDirectoryTimestamp(new Date())}-${scenario}-hunt`;
    this.path = out ?? createUniqueDirectory(DEFAULT_REPORTS_DIRECTORY, name);
    makeDirectory(this.path);
    if (readdirSync(this.path).length > 0 && !existsSync(this.locate(HUNT_JOURNAL_FILE))) {
      throw new ChaosError('usage', `${this.path} is not empty and is not the directory of a hunt`, {
        hint: 'choose a new or empty directory',
      });
    }
    this.#lock = lockRunDirectory(this.path);
    appendFileSync(this.locate(HUNT_JOURNAL_FILE), '', { mode: OWNER_ONLY_MODE.file });
    for (const entry of readdirSync(this.path)) if (RESULT_PATTERN.test(entry)) removeTree(this.locate(entry));
  }

  /** @throws ChaosError 'usage' if a hunt in `out` would replace one of its own input files */
  static checkInputs(out: string | undefined, files: readonly string[]): void {
    const replaced = files.find(
      (file) =>
        out !== undefined &&
        RESULT_PATTERN.test(basename(file)) &&
        existsSync(out) &&
        realpathSync(dirname(file)) === realpathSync(out),
    );
    if (replaced === undefined) return;
    throw new ChaosError('usage', `the hunt would replace its own input ${replaced}`, {
      hint: 'choose another directory with --out',
    });
  }

  /** Returns a path at the same depth as the directory that a hunt without `--out` will get. */
  static predictPath(out: string | undefined): string {
    return out ?? join(DEFAULT_REPORTS_DIRECTORY, 'hunt');
  }

  readonly locate = (name: string): string => join(this.path, name);

  locateRun(number: number): string {
    return join(this.path, RUNS_DIRECTORY, String(number));
  }

  /** Replaces a file atomically. */
  write(name: string, text: string): void {
    const temporary = this.locate(`${name}.new`);
    try {
      // A scenario can contain the passwords of its lab.
      writeFileSync(temporary, text, name.endsWith('.yml') ? { mode: OWNER_ONLY_MODE.file } : {});
      renameSync(temporary, this.locate(name));
    } finally {
      rmSync(temporary, { force: true });
    }
  }

  /** Keeps the directory of a run that needs a closer look, under another name. */
  keepRun(runDirectory: string, name: string): string {
    removeTree(this.locate(name));
    renameSync(runDirectory, this.locate(name));
    return this.locate(name);
  }

  [Symbol.dispose](): void {
    using _lock = this.#lock;
    removeTree(this.locate(RUNS_DIRECTORY));
  }
}

import { appendFileSync, existsSync, readdirSync, realpathSync, renameSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { makeDirectory } from '../../base/linux/fs/make-directory.ts';
import { removeTree } from '../../base/linux/fs/remove-tree.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import { DEFAULT_REPORTS_DIRECTORY } from '../runner/directory/output-names.ts';
import {
  createUniqueDirectory,
  formatDirectoryTimestamp,
  isRunDirectoryLocked,
  listPendingUndoDirectories,
  lockRunDirectory,
  OWNER_ONLY_MODE,
} from '../runner/directory/run-directory.ts';
import { replaceFile } from '../../base/linux/fs/replace-file.ts';

/** The runs in progress. */
const RUNS_DIRECTORY = '.runs';

/** Describes the directory of one command. */
export interface ResultsLayout {
  readonly command: 'hunt' | 'init' | 'review' | 'why';
  /** The file that identifies such a directory, if users can choose it. */
  readonly marker?: string;
  /** The file with the results of the runs, if the command can resume. */
  readonly journal?: string;
  /** The results. A later command in the same directory replaces them, and removes nothing else. */
  readonly resultPattern: RegExp;
}

/** The directory of one `hunt`, `review` or `why`, which is locked while the command runs. */
export class ResultsDirectory implements Disposable {
  readonly layout: ResultsLayout;
  readonly path: string;
  readonly #lock: Disposable;

  /** @throws ChaosError 'usage' if the directory has other content, or if another command is using it */
  constructor(layout: ResultsLayout, out: string | undefined, subject: string, environment: Environment) {
    const { command, marker, resultPattern } = layout;
    const name = `${formatDirectoryTimestamp(new Date())}-${subject}-${command}`;
    this.layout = layout;
    this.path = out ?? createUniqueDirectory(DEFAULT_REPORTS_DIRECTORY, name);
    makeDirectory(this.path);
    if (marker !== undefined && readdirSync(this.path).length > 0 && !existsSync(this.locate(marker))) {
      throw new ChaosError('usage', `${this.path} is not empty and is not the directory of a ${command}`, {
        hint: 'choose a new or empty directory',
      });
    }
    if (isRunDirectoryLocked(this.path)) {
      throw new ChaosError('usage', `another 'chaos ${command}' command is running in ${this.path}`, {
        hint: 'wait for it to finish',
      });
    }
    if (listPendingUndoDirectories(environment).some((path) => dirname(path) === resolve(this.path))) {
      throw new ChaosError('usage', `${this.path} contains a run whose changes have not been undone yet`, {
        hint: 'run: chaos cleanup',
      });
    }
    this.#lock = lockRunDirectory(this.path);
    if (marker !== undefined) appendFileSync(this.locate(marker), '', { mode: OWNER_ONLY_MODE.file });
    for (const entry of readdirSync(this.path)) {
      if (entry === RUNS_DIRECTORY || resultPattern.test(entry.replace(/(?:\.\d+)?\.new$/u, '')))
        removeTree(this.locate(entry));
    }
  }

  /** @throws ChaosError 'usage' if a command in `out` would replace one of its own input files */
  static checkInputs(layout: ResultsLayout, out: string | undefined, files: readonly string[]): void {
    if (out === undefined || !existsSync(out)) return;
    const replaced = files.find((file) => {
      const [entry = ''] = relative(realpathSync(out), join(resolveLinks(dirname(file)), basename(file))).split(sep);
      return layout.resultPattern.test(entry);
    });
    if (replaced === undefined) return;
    throw new ChaosError('usage', `the ${layout.command} would replace its own input ${replaced}`, {
      hint: 'choose another directory with --out',
    });
  }

  /** Returns a path at the same depth as the directory that a command without `--out` will get. */
  static predictPath(out: string | undefined): string {
    return out ?? join(DEFAULT_REPORTS_DIRECTORY, 'results');
  }

  readonly locate = (name: string): string => join(this.path, name);

  locateRun(number: number): string {
    return join(this.path, RUNS_DIRECTORY, String(number));
  }

  /** Replaces a file atomically. */
  write(name: string, text: string): void {
    // A scenario can contain the passwords of its lab.
    replaceFile(this.locate(name), text, {
      flush: false,
      ...(name.endsWith('.yml') && { mode: OWNER_ONLY_MODE.file }),
    });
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

/** Returns the path under which a scenario in `directory` refers to a file. The directory need not exist yet. */
export function toScenarioPath(directory: string, file: string): string {
  // Behind a symbolic link, `..` leads to different places depending on how the directory is reached.
  const hasLinks = resolveLinks(directory) !== resolve(directory);
  return hasLinks ? resolve(file) : relative(directory, file);
}

/** Resolves the symbolic links in the existing part of a path. */
export function resolveLinks(path: string): string {
  const absolute = resolve(path);
  return existsSync(absolute) ? realpathSync(absolute) : join(resolveLinks(dirname(absolute)), basename(absolute));
}

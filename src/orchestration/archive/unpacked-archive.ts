import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { accessSync, constants } from 'node:fs';
import { dirname, join } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { isFile } from '../../base/linux/fs/read-or-default.ts';
import { dieWithParent } from '../../base/linux/process/die-with-parent.ts';
import { ScratchDirectory, removeUnusedScratchDirectories } from '../remote/scratch.ts';
import { ARCHIVE_ROOT } from '../runner/directory/archive-signature.ts';
import type { Caller } from '../runner/caller.ts';
import { ARCHIVE_PATHS, type ArchiveManifest } from './format.ts';
import { unpackArchive } from './unpack.ts';

/** Variables that configure the installed Node or chaos. They could select a kernel or a module that the archive does not have. */
const EXCLUDED_ENV_VARIABLES = /^(?:NODE_OPTIONS$|NODE_PATH$|CHAOS_(?!DEBUG$))/;

/**
 * An exported run, unpacked into a private temporary directory that is removed on disposal. Other chaos commands do not
 * use its kernel or images.
 */
export class UnpackedArchive implements Disposable {
  readonly #scratch: ScratchDirectory;
  readonly #root: string;
  readonly #manifest: ArchiveManifest;

  /** Unpacks and verifies an archive. It runs none of the archive's code. */
  static async open(file: string, signal: AbortSignal): Promise<UnpackedArchive> {
    removeUnusedScratchDirectories('archives');
    const scratch = new ScratchDirectory('archives');
    try {
      const manifest = await unpackArchive(file, scratch.path(), signal);
      const archive = new UnpackedArchive(scratch, manifest);
      archive.#checkRunnable(file);
      return archive;
    } catch (error) {
      scratch[Symbol.dispose]();
      throw error;
    }
  }

  private constructor(scratch: ScratchDirectory, manifest: ArchiveManifest) {
    this.#scratch = scratch;
    this.#root = join(scratch.path(), ARCHIVE_ROOT);
    this.#manifest = manifest;
  }

  get runDirectory(): string {
    return join(this.#root, ARCHIVE_PATHS.run);
  }

  /** Returns a path that does not exist yet and is removed with the archive. */
  temporaryPath(name: string): string {
    return join(dirname(this.#root), name);
  }

  /**
   * Runs a command with the archive's copy of chaos, which sees only the archive's kernel and images. It shares
   * standard input and standard error with this process. Paths in `argv` must be absolute: its working directory is
   * temporary, so that an old release never rewrites the user's dashboard.
   * @returns the exit code
   */
  async runCommand(
    argv: readonly string[],
    stdout: 'inherit' | 'ignore',
    { environment, interrupts }: Caller,
  ): Promise<number> {
    const env = Object.fromEntries(Object.entries(environment).filter(([name]) => !EXCLUDED_ENV_VARIABLES.test(name)));
    const [program, ...args] = dieWithParent([this.#selectNodeBinary(), join(this.#root, ARCHIVE_PATHS.main), ...argv]);
    // In a separate session, the child receives each Ctrl-C exactly once, forwarded by this process.
    const child = spawn(program, args, { cwd: this.#root, env, detached: true, stdio: ['inherit', stdout, 'inherit'] });
    const forward = (signal: NodeJS.Signals): void => void child.kill(signal);
    using _listener = interrupts.listen({ onFirstInterrupt: forward, onSecondInterrupt: forward });
    const [code, signal] = (await once(child, 'exit')) as [number | null, string];
    if (code !== null) return code;
    interrupts.signal.throwIfAborted();
    throw new ChaosError('cannot-run-here', `the archive's copy of chaos was killed by ${signal}`);
  }

  [Symbol.dispose](): void {
    this.#scratch[Symbol.dispose]();
  }

  get #archivedNode(): string {
    return join(this.#root, ARCHIVE_PATHS.layers, this.#manifest.nodeLayer, 'bin', 'node');
  }

  /**
   * Returns the archived Node binary if it starts, or else the current one. The archived one needs glibc and libstdc++
   * in their usual locations. This choice does not affect the run's checksum.
   */
  #selectNodeBinary(): string {
    const { status } = spawnSync(this.#archivedNode, ['--version'], { stdio: 'ignore', env: {} });
    return status === 0 ? this.#archivedNode : process.execPath;
  }

  #checkRunnable(file: string): void {
    const needed = [ARCHIVE_PATHS.main, `${ARCHIVE_PATHS.run}/run.json`].map((name) => join(this.#root, name));
    const missing = [...needed, this.#archivedNode].find((path) => !isFile(path));
    if (missing !== undefined) {
      const name = missing.slice(this.#root.length + 1);
      throw new ChaosError('invalid', `the archive ${file} is damaged: it has no ${name}`);
    }
    try {
      accessSync(this.#archivedNode, constants.X_OK);
    } catch (cause) {
      throw new ChaosError(
        'cannot-run-here',
        `cannot replay ${file}: programs in ${dirname(this.#root)} are not executable`,
        { hint: 'set XDG_STATE_HOME to a directory that is not mounted with noexec', cause },
      );
    }
  }
}

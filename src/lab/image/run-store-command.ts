import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { dieWithParent } from '../../base/linux/process/die-with-parent.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import { createBuildEnvironment } from './build/build-environment.ts';
import { CHAOS_ERROR_EXIT_CODE, type StoreCommand, type StoreCommandError } from './store/store-command.ts';
import type { StoreWorkspace } from './store/store-workspace.ts';
import type { ImageKernel } from './store/store.ts';
import { explainImageFailure } from './build/explain-failure.ts';

/** The options of every operation on images. */
export interface StoreOptions {
  readonly environment: Environment;
  /** Receives one line for each step that takes seconds. */
  readonly progress: (line: string) => void;
  /** The kernel on which the images will run. Default: any. */
  readonly kernel?: ImageKernel;
  /** If true, an operation that would change the store is an error. */
  readonly isReadOnly?: boolean | undefined;
  /** Aborts the operation and discards its changes. */
  readonly signal?: AbortSignal | undefined;
}

/** The depth of this file is the same under src/ and dist/. A sandbox always runs the compiled program. */
const packageRoot = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..');

/** These commands run with the restricted environment of `createBuildEnvironment` instead of the user's environment. */
const INSTALLING_COMMANDS: readonly StoreCommand['action'][] = ['build', 'packages', 'trial'];

export function imageInterruptedError(): ChaosError {
  return new ChaosError('interrupted', 'stopped; no image was changed');
}

/**
 * Runs an image store command in a child process (store-main.ts).
 * @param sandboxArgv The command prefix that enters the sandbox.
 * @throws ChaosError with the child's error message
 */
export async function runStoreCommand(
  sandboxArgv: readonly string[],
  workspace: StoreWorkspace,
  command: StoreCommand,
  { progress, signal, environment }: StoreOptions,
): Promise<void> {
  const program = join(packageRoot, 'dist', 'lab', 'image', 'store-main.js');
  const jsonArgs = [workspace, command].map((value) => JSON.stringify(value));
  const [file, ...argv] = dieWithParent([...sandboxArgv, process.execPath, program, ...jsonArgs]);
  const { execa } = await import('execa');
  const child = execa(file, argv, {
    stdin: 'ignore',
    reject: false,
    ...(INSTALLING_COMMANDS.includes(command.action) && {
      env: createBuildEnvironment(environment),
      extendEnv: false,
    }),
    ...(signal && { cancelSignal: signal }),
  });
  for await (const line of child) progress(line);
  const { exitCode, signal: endSignal, stderr, isCanceled } = await child;
  if (isCanceled) throw imageInterruptedError();
  if (exitCode === 0) return;
  if (exitCode === CHAOS_ERROR_EXIT_CODE) {
    const { code, message, hint } = JSON.parse(stderr.split('\n').at(-1) ?? '') as StoreCommandError;
    throw new ChaosError(code, `${FAILURE_MESSAGES[command.action]}: ${message}`, { hint });
  }
  const { reason, hint } = explainImageFailure(
    stderr === '' ? `it ended with ${endSignal ?? `exit code ${String(exitCode)}`}` : stderr,
  );
  throw new ChaosError('cannot-run-here', `${FAILURE_MESSAGES[command.action]}: ${reason}`, { hint });
}

const FAILURE_MESSAGES = {
  build: 'the images could not be built',
  export: 'the archive could not be written',
  import: 'the images could not be imported',
  packages: 'the packages could not be added',
  pull: 'the image could not be fetched',
  remove: 'the images could not be removed',
  copy: "root's images could not be copied",
  trial: 'images cannot be built',
} as const satisfies Record<StoreCommand['action'], string>;

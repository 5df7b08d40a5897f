import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ChaosError } from '../errors/chaos-error.ts';
import { dieWithParent } from '../linux/process/die-with-parent.ts';
import { buildEnvironment } from './build-environment.ts';
import {
  CHAOS_ERROR_EXIT_CODE,
  type StoreCommand,
  type StoreCommandError,
} from './store-command.ts';
import type { StoreWorkspace } from './store-workspace.ts';
import type { ImageKernel } from './store.ts';
import { explainImageFailure } from './explain-failure.ts';

/** What every act on images is given. */
export interface StoreOptions {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** few lines, each for a step that takes seconds */
  readonly progress: (line: string) => void;
  /** where they are to be run; default: anywhere */
  readonly kernel?: ImageKernel;
  /** ends the act; nothing of it stays */
  readonly signal?: AbortSignal | undefined;
}

/** src/image and dist/image are both two below it; what runs in a sandbox is always the compiled program. */
const packageRoot = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

/** These get the environment of a build instead of the user's. */
const INSTALLING_COMMANDS: readonly StoreCommand['act'][] = ['build', 'packages', 'trial'];

export function imageInterruptedError(): ChaosError {
  return new ChaosError('interrupted', 'stopped; no image was changed');
}

/**
 * Has store-main.ts do an act.
 * @param enter argv before it, of the sandbox that it is in
 * @throws ChaosError with what it says when it fails
 */
export async function runStoreCommand(
  sandboxArgv: readonly string[],
  workspace: StoreWorkspace,
  command: StoreCommand,
  { progress, signal, environment }: StoreOptions,
): Promise<void> {
  const program = join(packageRoot, 'dist', 'image', 'store-main.js');
  const jsonArgs = [workspace, command].map((value) => JSON.stringify(value));
  const [file, ...argv] = dieWithParent([...sandboxArgv, process.execPath, program, ...jsonArgs]);
  const { execa } = await import('execa');
  const child = execa(file, argv, {
    ...{ stdin: 'ignore', reject: false },
    ...(INSTALLING_COMMANDS.includes(command.act) && {
      env: buildEnvironment(environment),
      extendEnv: false,
    }),
    ...(signal && { cancelSignal: signal }),
  });
  for await (const line of child) progress(line);
  const { exitCode, stderr, isCanceled } = await child;
  if (isCanceled) throw imageInterruptedError();
  if (exitCode === 0) return;
  if (exitCode === CHAOS_ERROR_EXIT_CODE) {
    const { code, message, hint } = JSON.parse(
      stderr.split('\n').at(-1) ?? '',
    ) as StoreCommandError;
    throw new ChaosError(code, `${FAILURE_MESSAGES[command.act]}: ${message}`, { hint });
  }
  const { reason, hint } = explainImageFailure(stderr);
  throw new ChaosError('cannot-run-here', `${FAILURE_MESSAGES[command.act]}: ${reason}`, { hint });
}

const FAILURE_MESSAGES = {
  build: 'the images could not be built',
  export: 'the archive could not be written',
  import: 'the images could not be imported',
  packages: 'the packages could not be added',
  pull: 'the image could not be fetched',
  remove: 'the images could not be removed',
  renew: 'the layers from an earlier version could not be converted',
  trial: 'images cannot be built',
} as const satisfies Record<StoreCommand['act'], string>;

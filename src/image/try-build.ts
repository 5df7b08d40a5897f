import { ChaosError } from '../errors.ts';
import { runNextToStore, type StoreOptions } from './in-store.ts';
import type { ImageFailure } from './why-failed.ts';

/**
 * Tries what an image build needs, in the sandbox and the environment of a real build: its programs, chroot, file owners
 * and mounts on the cache's file system. It uses no network and leaves nothing behind.
 * @returns why this user cannot build images, or undefined if the trial succeeded
 */
export async function tryImageBuild(
  environment: StoreOptions['environment'],
): Promise<ImageFailure | undefined> {
  try {
    await runNextToStore({ act: 'trial' }, { environment, progress: () => undefined });
    return undefined;
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    return { reason: error.message, ...(error.hint !== undefined && { hint: error.hint }) };
  }
}

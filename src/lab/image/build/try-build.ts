import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { runOnStoreFileSystem, type StoreOptions } from '../store/update-store.ts';
import type { ImageFailure } from './explain-failure.ts';

/**
 * Tests the requirements of an image build in the real sandbox and environment: programs, chroot, file owners, and
 * mounts on the cache's file system. It uses no network and leaves nothing behind.
 * @returns Why this user cannot build images, or undefined if the trial succeeded.
 */
export async function tryImageBuild(environment: StoreOptions['environment']): Promise<ImageFailure | undefined> {
  try {
    await runOnStoreFileSystem({ action: 'trial' }, { environment, progress: () => undefined });
    return undefined;
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    return { reason: error.message, ...(error.hint !== undefined && { hint: error.hint }) };
  }
}

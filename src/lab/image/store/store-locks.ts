import { closeSync, fchmodSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { tryLock, trySharedLock } from '../../../base/linux/fs/file-lock.ts';
import { ownDescriptor } from '../../../base/linux/fs/with-file.ts';
import { imageInterruptedError, type StoreOptions } from '../run-store-command.ts';

/**
 * Builds run one at a time. Transfers (pulls and imports) can overlap builds and each other. A removal excludes
 * transfers, because they store a layer before the manifest that refers to it. Take `build` before `removal`.
 */
const LOCKS = {
  build: { file: 'lock', acquire: tryLock, holderActivity: 'building' },
  transfer: { file: 'transfers.lock', acquire: trySharedLock, holderActivity: 'removing' },
  removal: { file: 'transfers.lock', acquire: tryLock, holderActivity: 'pulling or importing' },
} as const;

const RETRY_MS = 200;

/** Takes a lock of a store. Returns undefined if another process holds it. */
export function tryLockStore(store: string, name: keyof typeof LOCKS): Disposable | undefined {
  // Only the owner may open the file, because any user who can open it could hold the lock forever.
  const fd = openSync(join(store, LOCKS[name].file), 'a+', 0o600);
  fchmodSync(fd, 0o600);
  const outcome = LOCKS[name].acquire(fd);
  if (outcome === 'acquired') return ownDescriptor(fd);
  closeSync(fd);
  if (outcome === 'busy') return undefined;
  throw new ChaosError('cannot-run-here', `cannot lock ${store} (${outcome})`);
}

/** Waits for a lock of a store. Returns undefined if `isDone` becomes true first. */
export async function lockStore(
  store: string,
  name: keyof typeof LOCKS,
  { progress, signal }: StoreOptions,
  isDone = (): boolean => false,
): Promise<Disposable | undefined> {
  for (let tries = 0; ; tries += 1) {
    const lock = tryLockStore(store, name);
    if (lock !== undefined) return lock;
    if (tries === 0) progress(`waiting for another process that is ${LOCKS[name].holderActivity} images`);
    await sleep(RETRY_MS);
    if (signal?.aborted === true) throw imageInterruptedError();
    if (isDone()) return undefined;
  }
}

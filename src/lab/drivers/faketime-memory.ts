import { chmodSync } from 'node:fs';
import { toNodePath } from '../../base/linux/fs/node-path.ts';

/** The size of `sem_t` in 64-bit glibc. The value is in the first word, and FUTEX_SHARED is at offset 8. */
const SEMAPHORE_BYTES = 32;
const FUTEX_SHARED = 128;
const MEMORY_BYTES = 4096;

/**
 * Creates the semaphore and the shared memory segment that FAKETIME_SHARED names, with access for all users of the
 * node. libfaketime would create them with access for one user only, and would then abort any program that runs as
 * another user. The libfaketime in Debian 12 cannot work without them.
 */
export function createFaketimeSharedMemory(initPid: number | null, env: Readonly<Record<string, string>>): void {
  const [, semaphoreName, memoryName] = /^\/(\S+) \/(\S+)$/u.exec(env['FAKETIME_SHARED'] ?? '') ?? [];
  if (initPid === null || semaphoreName === undefined || memoryName === undefined) return;
  const semaphore = Buffer.alloc(SEMAPHORE_BYTES);
  semaphore.writeUInt32LE(1, 0);
  semaphore.writeUInt32LE(FUTEX_SHARED, 8);
  for (const [name, content] of [
    [`sem.${semaphoreName}`, semaphore],
    [memoryName, Buffer.alloc(MEMORY_BYTES)],
  ] as const) {
    const path = toNodePath(initPid, `/dev/shm/${name}`);
    // A killed program may have left the semaphore locked.
    path.remove();
    path.write(content);
    path.use((file) => chmodSync(file, 0o666));
  }
}

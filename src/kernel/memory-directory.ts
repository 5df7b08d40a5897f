import { readFileSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { ChaosError } from '../errors.ts';
import { runtimeDirectory } from '../host/runtime-directory.ts';
import type { Shortage } from './limits.ts';

const MEGABYTE = 2 ** 20;

/**
 * Where the guest's memory lies: an unlinked file, mapped with execute permission, that grows with what the guest
 * touches. A tmpfs is best; where none is large enough (a container's /dev/shm has 64 MB), a disk does too.
 */
export function memoryDirectory(memoryMb: number): string {
  const found = directoryWith(memoryMb);
  if (found !== undefined) return found;
  const lack = noPlaceFor(memoryMb);
  throw new ChaosError('cannot-run-here', lack?.what ?? '', { hint: lack?.fix });
}

/** Why there is none; undefined: there is. */
export function noPlaceFor(memoryMb: number): Shortage | undefined {
  if (directoryWith(memoryMb) !== undefined) return undefined;
  const places = candidates().map((at) => `${at} has ${String(Math.floor(freeMb(at)))} MB`);
  return {
    what: `no directory has room for ${String(memoryMb)} MB of guest memory (${places.join(', ')})`,
    fix: `one of these directories needs that much free space and must not be mounted noexec, for example: mount -o remount,size=${String(memoryMb + 64)}M,exec /dev/shm`,
  };
}

function candidates(): readonly string[] {
  const runtime = runtimeDirectory(process.env);
  return ['/dev/shm', ...(runtime === undefined ? [] : [runtime]), tmpdir(), '/var/tmp'];
}

function directoryWith(memoryMb: number): string | undefined {
  const mounts = readFileSync('/proc/self/mounts', 'utf8');
  return candidates().find(
    (directory) => !isNoExec(mounts, directory) && freeMb(directory) >= memoryMb,
  );
}

function freeMb(directory: string): number {
  try {
    const { bavail, bsize } = statfsSync(directory);
    return (bavail * bsize) / MEGABYTE;
  } catch {
    return 0;
  }
}

function isNoExec(mounts: string, directory: string): boolean {
  return mounts
    .split('\n')
    .map((line) => line.split(' '))
    .some(([, at, , flags]) => at === directory && (flags ?? '').split(',').includes('noexec'));
}

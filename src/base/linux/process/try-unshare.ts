import { spawnSync } from 'node:child_process';

/** Runs `true` through unshare(1) with these arguments. Returns the first line of the error, or undefined on success. */
export function tryUnshare(args: readonly string[]): string | undefined {
  // With --map-auto, unshare 2.38 starts a helper that never exits if the kernel denies the namespaces.
  const denied = args.includes('--map-auto') ? tryUnshare(args.filter((arg) => arg !== '--map-auto')) : undefined;
  if (denied !== undefined) return denied;
  const { status, stderr, error } = spawnSync('unshare', [...args, 'true'], { encoding: 'utf8' });
  return status === 0 ? undefined : (error?.message ?? stderr.trim().split('\n')[0] ?? '');
}

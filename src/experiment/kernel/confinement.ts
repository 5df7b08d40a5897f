import { GUEST_FD } from './guest-command.ts';
import type { SandboxOptions } from './sandbox.ts';

/**
 * The host directories with programs and settings. A guest with a private Docker daemon uses them as its root
 * filesystem.
 */
const SYSTEM_DIRECTORIES = ['/usr', '/etc', '/opt', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/libx32'];

/**
 * Returns the allowlist of host paths that the embedded kernel's process may open after the guest starts. Each entry is
 * `r` (read) or `w` (write), followed by a path, as kernel patch 0014 expects. Code that escapes from the guest can
 * open no other path.
 * @param stagingFd the empty folder into which the kernel saves checkpoints
 */
export function buildConfinementRules(
  { docker, layers = [] }: Pick<SandboxOptions, 'docker' | 'layers'>,
  stagingFd?: number,
): string {
  const { init, dist, modules, runDirectory, node, programs, disk, layers: firstLayerFd } = GUEST_FD;
  const readableFds = [init, dist, modules, node, ...layers.map((_, index) => firstLayerFd + index)];
  const hostPaths = docker !== undefined ? SYSTEM_DIRECTORIES : layers.length === 0 ? ['/'] : [];
  if (docker !== undefined) readableFds.push(programs, disk);
  return [
    ...hostPaths.map((path) => `r${path}`),
    ...readableFds.map((fd) => `r/proc/self/fd/${fd}`),
    ...[runDirectory, stagingFd ?? []].flat().map((fd) => `w/proc/self/fd/${fd}`),
    // The kernel connects unused consoles to /dev/null.
    'w/dev/null',
  ].join(' ');
}

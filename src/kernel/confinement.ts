import { GUEST_FD } from './guest-command.ts';
import type { SandboxOptions } from './sandbox.ts';

/** The host's programs and settings, which form the root of a guest that runs its own Docker. */
const SYSTEM_DIRECTORIES = [
  '/usr',
  '/etc',
  '/opt',
  '/bin',
  '/sbin',
  '/lib',
  '/lib32',
  '/lib64',
  '/libx32',
];

/**
 * Returns the host paths that the kernel's process may open once the guest starts, in the format of patch 0014: `r` or
 * `w`, followed by a path. A node that escapes from the guest can access nothing else.
 */
export function buildConfinementRules({
  docker,
  layers = [],
}: Pick<SandboxOptions, 'docker' | 'layers'>): string {
  const {
    init,
    dist,
    modules,
    runDirectory,
    node,
    programs,
    disk,
    layers: firstLayerFd,
  } = GUEST_FD;
  const readableFds = [
    init,
    dist,
    modules,
    node,
    ...layers.map((_, index) => firstLayerFd + index),
  ];
  const hostPaths = docker !== undefined ? SYSTEM_DIRECTORIES : layers.length === 0 ? ['/'] : [];
  if (docker !== undefined) readableFds.push(programs, disk);
  return [
    ...hostPaths.map((path) => `r${path}`),
    ...readableFds.map((fd) => `r/proc/self/fd/${fd}`),
    `w/proc/self/fd/${runDirectory}`,
    // For unused consoles.
    'w/dev/null',
  ].join(' ');
}

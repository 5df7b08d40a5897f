import { GUEST_FD } from './guest-command.ts';
import type { SandboxOptions } from './sandbox.ts';

/** Programs and settings of this machine: the root of a guest that has a Docker of its own. */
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
 * What the kernel's process may open on the host once the guest starts, as its patch 0014 reads it: `r` or `w` and a path
 * each. A node that breaks out of the guest has no more than that.
 */
export function buildConfinementRules({
  docker,
  layers = [],
}: Pick<SandboxOptions, 'docker' | 'layers'>): string {
  const { init, dist, modules, runDirectory, node, programs, disk, layers: first } = GUEST_FD;
  const opened = [init, dist, modules, node, ...layers.map((_, index) => first + index)];
  const hostPaths = docker !== undefined ? SYSTEM_DIRECTORIES : layers.length === 0 ? ['/'] : [];
  if (docker !== undefined) opened.push(programs, disk);
  return [
    ...hostPaths.map((path) => `r${path}`),
    ...opened.map((fd) => `r/proc/self/fd/${fd}`),
    `w/proc/self/fd/${runDirectory}`,
    // consoles that nobody reads
    'w/dev/null',
  ].join(' ');
}

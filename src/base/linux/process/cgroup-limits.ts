import { join, relative } from 'node:path';
import { parseMountinfo } from '../fs/mountinfo.ts';
import { minOf } from '../../collections/lists.ts';
import { readTextOrEmpty } from '../fs/read-or-default.ts';

/** The cgroup controllers whose limits are checked. */
export type CgroupController = 'memory' | 'pids';

/** Names from cgroups(7): the usage file, the limit file, and the memory.stat key for reclaimable memory. */
const CONTROLLER_FILES = {
  memory: [
    { usageFile: 'memory.usage_in_bytes', limitFile: 'memory.limit_in_bytes', reclaimableKey: 'total_inactive_file' },
    { usageFile: 'memory.current', limitFile: 'memory.max', reclaimableKey: 'inactive_file' },
  ],
  pids: [{ usageFile: 'pids.current', limitFile: 'pids.max', reclaimableKey: undefined }],
} as const;

/** Returns how many more bytes or processes the cgroups of this process allow, or Infinity if none has a limit. */
export function remainingCgroupCapacity(controller: CgroupController): number {
  const groups = readTrimmed('/proc/self/cgroup');
  const mounts = readTrimmed('/proc/self/mountinfo');
  return minOf(cgroupAncestry(controller, groups, mounts).map((directory) => remainingInCgroup(controller, directory)));
}

function remainingInCgroup(controller: CgroupController, directory: string): number {
  const remaining = CONTROLLER_FILES[controller].map(({ usageFile, limitFile, reclaimableKey }) => {
    const limit = Number(readTrimmed(join(directory, limitFile)) || NaN);
    // The limit is 'max', or the file belongs to the other cgroup version.
    if (Number.isNaN(limit)) return Infinity;
    const reclaimable = new RegExp(`^${String(reclaimableKey)} (\\d+)$`, 'm').exec(
      readTrimmed(join(directory, 'memory.stat')),
    );
    return limit - Number(readTrimmed(join(directory, usageFile))) + Number(reclaimable?.[1] ?? 0);
  });
  return Math.max(0, minOf(remaining));
}

/**
 * Returns the directories of a process's cgroup and its ancestors, as far as they are mounted.
 * @param groups the content of /proc/PID/cgroup
 * @param mounts the content of /proc/PID/mountinfo
 */
export function cgroupAncestry(controller: string, groups: string, mounts: string): readonly string[] {
  const mounted = parseMountinfo(mounts);
  const v1Mount = mounted.find(({ type, options }) => type === 'cgroup' && options.includes(controller));
  const mount = v1Mount ?? mounted.find(({ type }) => type === 'cgroup2');
  if (mount === undefined) return [];
  const group = groups
    .split('\n')
    .map((line) => /^\d+:([^:]*):(.*)$/.exec(line))
    .find((found) => (v1Mount === undefined ? found?.[1] === '' : found?.[1]?.split(',').includes(controller)));
  const path = group?.[2] ?? mount.root;
  const relativePath = relative(mount.root, path);
  // A cgroup outside the mounted subtree is not visible.
  const isVisible = relativePath !== '' && ![path, relativePath].some((each) => /^\/?\.\./.test(each));
  const names = isVisible ? relativePath.split('/') : [];
  return [mount.mountPoint, ...names.map((_, k) => join(mount.mountPoint, ...names.slice(0, k + 1)))];
}

function readTrimmed(path: string): string {
  return readTextOrEmpty(path).trim();
}

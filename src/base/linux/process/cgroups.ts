import { existsSync, readdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const ROOT = '/sys/fs/cgroup';
const MAX_ATTEMPTS = 100;
const RETRY_DELAY_MS = 20;

/**
 * Returns the matching cgroups directly below the root of each hierarchy. cgroup v1 has one hierarchy per controller.
 */
export function findCgroups(matches: (name: string) => boolean): readonly string[] {
  const roots = [ROOT, ...subdirectories(ROOT)];
  return roots.flatMap((root) => subdirectories(root).filter((path) => matches(path.slice(root.length + 1))));
}

/**
 * Removes a cgroup and its descendants from every hierarchy. Only empty cgroups can be removed, so it retries briefly
 * while killed processes exit.
 * @throws if chaos did not create the cgroup, or with EBUSY if it still has processes
 */
export async function removeCgroup(name: string): Promise<void> {
  if (!/^chaos-[\w-]+$/.test(name)) throw new Error(`cgroup ${name} was not created by chaos`);
  const paths = findCgroups((each) => each === name);
  for (const path of paths) {
    for (let tries = 1; existsSync(path); tries++) {
      try {
        removeCgroupTree(path);
      } catch (error) {
        if (tries === MAX_ATTEMPTS) throw error;
        await sleep(RETRY_DELAY_MS);
      }
    }
  }
}

function removeCgroupTree(path: string): void {
  for (const each of subdirectories(path)) removeCgroupTree(each);
  rmdirSync(path);
}

function subdirectories(path: string): string[] {
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => join(path, entry.name));
}

import { existsSync, readdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const ROOT = '/sys/fs/cgroup';
const MAX_ATTEMPTS = 100;
const RETRY_DELAY_MS = 20;

/** Groups directly below the root of every hierarchy: of version 1 there is one for each controller. */
export function findCgroups(matches: (name: string) => boolean): readonly string[] {
  const roots = [ROOT, ...subdirectories(ROOT)];
  return roots.flatMap((root) =>
    subdirectories(root).filter((path) => matches(path.slice(root.length + 1))),
  );
}

/**
 * Remove a control group and those below it, in every hierarchy. Only groups without processes can be removed; those
 * whose processes have just been killed are given a moment.
 * @throws when it does not bear our name; EBUSY: somebody is in it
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

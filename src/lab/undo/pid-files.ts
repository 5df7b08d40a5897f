import { readdirSync, type Dirent } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../base/errors/catch-error.ts';
import { parseMountinfo } from '../../base/linux/fs/mountinfo.ts';
import { toNodePath } from '../../base/linux/fs/node-path.ts';
import { readTextOrEmpty } from '../../base/linux/fs/read-or-default.ts';

/**
 * Removes the PID files in a frozen container's /run. A machine boots with an empty /run, but a container keeps it, and
 * reuses the same low PIDs. FRR's start script would then signal an unrelated process, such as itself. Mounted
 * directories are left alone, because other containers or the machine may use them.
 */
export function removePidFiles(initPid: number): void {
  const mountPoints = parseMountinfo(readTextOrEmpty(`/proc/${initPid}/mountinfo`)).map(({ mountPoint }) => mountPoint);
  const isMounted = (path: string): boolean =>
    mountPoints.some((each) => each !== '/' && `${path}/`.startsWith(`${each}/`));
  const clear = (directory: string): void => {
    const list = (pinned: string): readonly Dirent[] => readdirSync(pinned, { withFileTypes: true });
    for (const entry of attempt(() => toNodePath(initPid, directory).use(list)) ?? []) {
      const path = join(directory, entry.name);
      if (isMounted(path)) continue;
      if (entry.isDirectory()) clear(path);
      else if (entry.isFile() && path.endsWith('.pid')) attempt(() => toNodePath(initPid, path).remove());
    }
  };
  const directory = attempt(() => toNodePath(initPid, '/var/run').resolve().path);
  for (const each of new Set(['/run', directory ?? '/run'])) clear(each);
}

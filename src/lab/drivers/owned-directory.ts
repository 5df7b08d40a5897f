import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import type { TmpfsDirectory } from '../../model/service/service.ts';

/** Creates the service directories that the image lacks, as Debian does at boot. Call it inside the node. */
export function makeOwnedDirectories(directories: readonly TmpfsDirectory[]): void {
  for (const directory of directories) {
    if (existsSync(directory.path)) continue;
    mkdirSync(directory.path, { recursive: true });
    chmodSync(directory.path, directory.mode ?? 0o755);
    setDirectoryOwner(directory);
  }
}

export function setDirectoryOwner({ path, user, group }: TmpfsDirectory): void {
  const uid = user === undefined ? 0 : Number(lookUpId('/etc/passwd', user));
  const gid = group === undefined ? 0 : Number(lookUpId('/etc/group', group));
  chownSync(path, uid, gid);
}

/** Returns the numeric ID of a user (passwd(5)) or group (group(5)). It is the third field in both files. */
export function lookUpId(file: string, name: string): string {
  const line = readFileSync(file, 'utf8')
    .split('\n')
    .find((l) => l.startsWith(`${name}:`));
  const id = line?.split(':')[2];
  if (id === undefined) throw new Error(`'${name}' was not found in the image's ${file}`);
  return id;
}

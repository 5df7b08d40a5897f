import type { Environment } from '../process/environment.ts';

/** Root's PATH on Debian. An ordinary user, and root after `su` without `-`, has no sbin directories in PATH. */
export const SYSTEM_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/**
 * Returns the environment for running a system program (`tc`, `nft`, `mkfs.ext4`) by name. The user's directories are
 * searched first.
 */
// oxlint-disable-next-line no-restricted-properties -- a child process inherits it anyway
export function withSystemPath(environment: Environment = process.env): Environment {
  const userPath = environment['PATH'] ?? '';
  return { ...environment, PATH: userPath === '' ? SYSTEM_PATH : `${userPath}:${SYSTEM_PATH}` };
}

import { closeSync, openSync, readdirSync, readSync, writeFileSync } from 'node:fs';
import { errorMessage } from '../../errors/chaos-error.ts';
import { inNetns } from '../../linux/syscall/namespaces.ts';

const SKIPPED_SYSCTLS = [
  // Deprecated aliases of the `_ms` sysctls. The kernel logs a warning when they are read.
  'base_reachable_time',
  'retrans_time',
  // The kernel generates this key on first use. Writing the initial zeros would make them the key.
  'tcp_fastopen_key',
];
const buffer = Buffer.alloc(4096);

/**
 * Gives a network namespace the sysctl values of a new namespace. A sysctl that is shared with the host has the same
 * value in both, so it is never written. Returns the sysctls that could not be reset, each with the reason.
 */
export function resetSysctls(netnsFd: number, newNetnsFd: number): readonly string[] {
  const defaults = inNetns(newNetnsFd, () =>
    listSysctlFiles('/proc/sys/net').flatMap((path) => {
      const value = readWritableSysctl(path);
      return value === undefined ? [] : [{ path, value }];
    }),
  );
  return inNetns(netnsFd, () => {
    const tryReset = ({ path, value }: (typeof defaults)[number]): readonly string[] => {
      if ((readWritableSysctl(path) ?? value) === value) return [];
      try {
        writeFileSync(path, value);
        return [];
      } catch (error) {
        return [`${path} (${errorMessage(error)})`];
      }
    };
    // Retry each failed write once. Some sysctls limit the range of others, so a rejected value can be valid after the
    // others are reset.
    return defaults.filter((each) => tryReset(each).length > 0).flatMap(tryReset);
  });
}

/** Sorted, so that `conf/all` and `conf/default` come before `conf/lo`, which they can overwrite. */
function listSysctlFiles(directory: string): readonly string[] {
  return readdirSync(directory, { withFileTypes: true })
    .filter(({ name }) => !SKIPPED_SYSCTLS.includes(name))
    .flatMap((entry) => {
      const path = `${directory}/${entry.name}`;
      return entry.isDirectory() ? listSysctlFiles(path) : [path];
    })
    .sort();
}

/** Returns undefined for a sysctl that is missing, read-only, write-only or unset. */
function readWritableSysctl(path: string): string | undefined {
  let fd: number | undefined;
  try {
    fd = openSync(path, 'r+');
    return buffer.toString('latin1', 0, readSync(fd, buffer));
  } catch {
    return undefined;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

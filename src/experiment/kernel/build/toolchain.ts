import { existsSync } from 'node:fs';
import { unique } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { dieWithParent, getPidNamespacePrefix } from '../../../base/linux/process/die-with-parent.ts';
import { tryUnshare } from '../../../base/linux/process/try-unshare.ts';
import { findProgram } from '../find-program.ts';

/** Maps each tool of a kernel build to its Debian package. */
const TOOLS: Readonly<Record<string, string>> = {
  gcc: 'gcc',
  make: 'make',
  flex: 'flex',
  bison: 'bison',
  bc: 'bc',
  patch: 'patch',
  xz: 'xz-utils',
  tar: 'tar',
  strip: 'binutils',
  flock: 'util-linux',
  'apt-get': 'apt',
  'dpkg-deb': 'dpkg',
};

/** Returns the packages that a kernel build needs and that are not installed. */
export function missingBuildPackages(): readonly string[] {
  const missing = Object.entries(TOOLS).filter(([tool]) => findProgram(tool) === undefined);
  const packages = missing.map(([, name]) => name);
  if (!existsSync('/usr/include/stdio.h')) packages.push('libc6-dev');
  return unique(packages);
}

/** Throws if the build cannot work, before anything is downloaded. */
export function requireToolchain(): void {
  if (process.arch !== 'x64')
    throw new ChaosError('cannot-run-here', `the embedded kernel needs x86-64, not ${process.arch}`);
  const missing = missingBuildPackages();
  if (missing.length > 0)
    throw new ChaosError('cannot-run-here', `cannot build the kernel: missing ${missing.join(', ')}`, {
      hint: `${process.getuid?.() === 0 ? '' : 'sudo '}apt-get install -y ${missing.join(' ')}`,
    });
}

/**
 * Returns a command prefix that makes the command die with this process, so that a killed build leaves no compiler
 * behind. If the host allows a PID namespace, all descendants die too. PID 1 is a shell, because make as PID 1 would
 * wait forever for adopted orphans.
 */
export function getDieWithParentPrefix(): readonly string[] {
  for (const userNamespaceFlags of [[], ['--user', '--map-root-user']]) {
    const flags = [...userNamespaceFlags, '--pid', '--fork'];
    if (tryUnshare(flags) === undefined) {
      return dieWithParent([...getPidNamespacePrefix(flags), 'sh', '-c', '"$@"; exit $?', 'sh']);
    }
  }
  return dieWithParent([]);
}

import { realpathSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { readOrDefault } from '../fs/read-or-default.ts';
import { isTrustedDirectory } from '../fs/ownership.ts';
import type { Environment } from '../process/environment.ts';

/**
 * Returns $XDG_RUNTIME_DIR if it belongs to this user. After `su` or `sudo -E`, the variable can still name another
 * user's directory. That user could modify the files of chaos there, and would be left with a directory owned by root.
 */
export function runtimeDirectory(environment: Environment): string | undefined {
  const path = environment['XDG_RUNTIME_DIR'];
  if (path === undefined || !isAbsolute(path)) return undefined;
  return readOrDefault(undefined, () => {
    const real = realpathSync(path);
    const { uid } = statSync(real);
    return uid === process.geteuid?.() && isTrustedDirectory(real) ? real : undefined;
  });
}

/** Returns a path for state that this user's processes share until the next reboot. */
export function userRuntimePath(environment: Environment, name: string): string {
  const runtime = runtimeDirectory(environment);
  if (runtime !== undefined) return join(runtime, name);
  const temporary = readOrDefault(false, () => isTrustedDirectory(realpathSync(tmpdir()))) ? tmpdir() : '/tmp';
  return join(temporary, `${name}-${process.geteuid?.() ?? 0}`);
}

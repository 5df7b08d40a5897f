import { realpathSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { readOrDefault } from '../fs/read-or-default.ts';
import { isTrustedDirectory } from '../fs/ownership.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * $XDG_RUNTIME_DIR, where it is this user's. `su` and `sudo -E` keep that of somebody else, who may change all that is in
 * there, and whom a directory of root's would be in the way of.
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

/** A place for what this user's programs know of one another until the machine is started anew. */
export function userRuntimePath(environment: Environment, name: string): string {
  const runtime = runtimeDirectory(environment);
  if (runtime !== undefined) return join(runtime, name);
  const temporary = readOrDefault(false, () => isTrustedDirectory(realpathSync(tmpdir())))
    ? tmpdir()
    : '/tmp';
  return join(temporary, `${name}-${String(process.geteuid?.() ?? 0)}`);
}

/**
 * A process never gets the parent-death signal if its parent died before the request. This script therefore runs the
 * command only if the parent is still the expected process.
 */
const EXEC_UNLESS_ORPHANED_SCRIPT = '[ "$PPID" = "$0" ] && exec "$@"';

/**
 * Wraps `argv` so that the command is killed when this process exits (PR_SET_PDEATHSIG in prctl(2)). The wrappers use
 * exec, so the command is a direct child.
 */
export function dieWithParent(
  argv: readonly string[],
  signal: 'KILL' | 'TERM' = 'KILL',
): readonly [string, ...string[]] {
  const shell = ['sh', '-c', EXEC_UNLESS_ORPHANED_SCRIPT, process.pid.toString()];
  return ['setpriv', '--pdeathsig', signal, '--', ...shell, ...argv];
}

/**
 * unshare(1) 2.38 has the same race with `--kill-child`, but PID 1 of a namespace cannot see its parent. It therefore
 * inherits a file with the parent's memory size, which is 0 or unreadable once the parent has begun to exit.
 */
const UNSHARE_SCRIPT = 'exec unshare "$@" 8</proc/self/statm';
const INIT_UNLESS_ORPHANED_SCRIPT = 'read -r pages _ <&8 && [ "$pages" != 0 ] && exec "$@" 8<&-';

/**
 * Returns a command prefix that runs a command as PID 1 of a new namespace. Killing the started process kills them all.
 * @param unshareArgs the options of unshare(1), including `--pid`
 */
export function getPidNamespacePrefix(unshareArgs: readonly string[]): readonly [string, ...string[]] {
  const init = ['sh', '-c', INIT_UNLESS_ORPHANED_SCRIPT, 'sh'];
  return ['sh', '-c', UNSHARE_SCRIPT, 'sh', ...unshareArgs, '--kill-child=KILL', '--', ...init];
}

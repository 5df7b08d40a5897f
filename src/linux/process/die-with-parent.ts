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

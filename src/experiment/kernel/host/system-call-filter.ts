import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { distDirectory } from '../package-paths.ts';

/**
 * System calls that every lab makes, from the groups that hardened systemd services deny. Only the embedded kernel calls
 * ptrace, so it is tested last.
 */
const REQUIRED_CALLS = ['mount', 'capset', 'sethostname', 'sched_setaffinity', 'ptrace'];

let cached: { readonly call: string | undefined } | undefined;

/**
 * Returns the first required system call for which a seccomp filter kills the caller. Such a filter also kills the
 * programs in the embedded kernel, although their calls never reach the host. A filter that returns an error does not.
 */
export function findFatalSystemCall(): string | undefined {
  if (!/^Seccomp:\s*2$/m.test(readFileSync('/proc/self/status', 'utf8'))) return undefined;
  cached ??= { call: tryRequiredCalls() };
  return cached.call;
}

function tryRequiredCalls(): string | undefined {
  const program = join(distDirectory(), 'experiment', 'kernel', 'host', 'try-calls-main.js');
  const withoutCoreDump = ['-c', 'ulimit -c 0; exec "$@"', 'sh', process.execPath, program, ...REQUIRED_CALLS];
  const { signal, stdout } = spawnSync('sh', withoutCoreDump, { encoding: 'utf8' });
  return signal === 'SIGSYS' ? REQUIRED_CALLS.findLast((call) => stdout.includes(call)) : undefined;
}

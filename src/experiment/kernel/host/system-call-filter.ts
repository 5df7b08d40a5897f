import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KernelName } from '../../run-file/run-file.ts';
import { distDirectory } from '../package-paths.ts';

/** A system call that labs make, and that hardened services deny. */
export interface RequiredCall {
  readonly name: string;
  /** For socket(2): the address family. */
  readonly family?: number;
  readonly onlyFor?: KernelName;
  /**
   * The error with which a filter denies the call. Without it, only a filter that kills the caller is a problem. Such a
   * filter also kills the programs in the embedded kernel, although their calls never reach the host.
   */
  readonly deniedWith?: string;
}

const AF_NETLINK = 16;
const AF_PACKET = 17;

const REQUIRED_CALLS: readonly RequiredCall[] = [
  { name: 'mount' },
  { name: 'sethostname' },
  { name: 'capset', deniedWith: 'EPERM' },
  { name: 'socket', family: AF_NETLINK, onlyFor: 'host', deniedWith: 'EAFNOSUPPORT' },
  { name: 'socket', family: AF_PACKET, onlyFor: 'host', deniedWith: 'EAFNOSUPPORT' },
  { name: 'sched_setaffinity', onlyFor: 'embedded', deniedWith: 'EPERM' },
  { name: 'ptrace', onlyFor: 'embedded' },
];

let blockedCalls: readonly RequiredCall[] | undefined;

/** Returns the required calls that this process's seccomp filter blocks. The test ends at the first call that kills. */
export function listBlockedCalls(): readonly RequiredCall[] {
  blockedCalls ??= /^Seccomp:\s*2$/m.test(readFileSync('/proc/self/status', 'utf8')) ? tryRequiredCalls() : [];
  return blockedCalls;
}

function tryRequiredCalls(): readonly RequiredCall[] {
  const program = join(distDirectory(), 'experiment', 'kernel', 'host', 'try-calls-main.js');
  const command = [process.execPath, program, JSON.stringify(REQUIRED_CALLS)];
  const { signal, stdout } = spawnSync('/bin/sh', ['-c', 'ulimit -c 0; exec "$@"', 'sh', ...command], {
    encoding: 'utf8',
  });
  const errors = stdout.split('\n').slice(0, -1);
  const denied = REQUIRED_CALLS.filter(({ deniedWith }, i) => deniedWith !== undefined && errors[i] === deniedWith);
  const fatal = signal === 'SIGSYS' ? REQUIRED_CALLS[errors.length] : undefined;
  return fatal === undefined ? denied : [...denied, fatal];
}

/** Returns the end of a sentence that starts with "the lab needs", and the remedy. */
export function describeBlockedCall({ name, family, deniedWith }: RequiredCall): { message: string; fix: string } {
  return family === undefined
    ? {
        message:
          deniedWith === undefined
            ? `to try the system call ${name}, but a seccomp filter kills its callers`
            : `the system call ${name}, but a seccomp filter blocks it`,
        fix: 'in a systemd service, add the lines SystemCallErrorNumber=EPERM and SystemCallFilter=capset sched_setaffinity seccomp',
      }
    : {
        message: 'netlink and packet sockets on the host kernel, but a seccomp filter blocks them',
        fix: 'in a systemd service, add the line RestrictAddressFamilies=AF_NETLINK AF_PACKET',
      };
}

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { readTextOrEmpty } from '../../base/linux/fs/read-or-default.ts';
import { getPidNamespacePrefix } from '../../base/linux/process/die-with-parent.ts';
import { tryUnshare } from '../../base/linux/process/try-unshare.ts';

const UNSHARE_ARGUMENTS = [
  '--mount',
  '--net',
  '--uts',
  '--ipc',
  '--pid',
  '--fork',
  '--propagation',
  'private',
  '--mount-proc',
];

/**
 * The methods of creating namespaces, best first. In a user namespace, daemons can only switch to their own user if
 * there are subordinate UIDs.
 */
const ISOLATION_METHODS = [
  { method: 'root', arguments: [] },
  { method: 'user with subordinate UIDs', arguments: ['--user', '--map-root-user', '--map-auto'] },
  { method: 'user', arguments: ['--user', '--map-root-user'] },
] as const;

/** A working way to create namespaces on the host kernel. */
export interface HostIsolation {
  readonly method: (typeof ISOLATION_METHODS)[number]['method'] | 'root in a user namespace';
  /** A command prefix that runs a command in all the new namespaces that a lab needs. */
  readonly prefix: readonly [string, ...string[]];
}

/**
 * A command prefix for labs that use the host's Docker daemon. It keeps the host's PID and user namespaces, and creates
 * new network and mount namespaces. It does not fork, so the command can die with its parent.
 */
export const HOST_DOCKER_PREFIX: readonly string[] = [
  'unshare',
  '--mount',
  '--net',
  '--uts',
  '--ipc',
  '--propagation',
  'slave',
  '--',
];

/**
 * Runs a command as root in a new user namespace that maps each ID to itself. Inside it, the capability bounding set is
 * complete, even if it is reduced outside (user_namespaces(7)). The script writes the ID maps itself, because
 * unshare(1) would call newuidmap, which needs subordinate UIDs that root does not have.
 */
const IDENTITY_USERNS_SCRIPT = `
unshare --user sleep 10 & holder=$!
until [ "$(readlink /proc/$holder/ns/user)" != "$(readlink /proc/$$/ns/user)" ]; do
  [ -d /proc/$holder/ns ] || exit 1
done
echo '0 0 65536' >/proc/$holder/uid_map && echo '0 0 65536' >/proc/$holder/gid_map || exit 1
exec 9</proc/$holder/ns/user
kill $holder
exec nsenter --user=/proc/self/fd/9 --setuid 0 --setgid 0 -- setpriv --pdeathsig KILL -- \\
  sh -c '[ "$PPID" = "$0" ] && exec "$@" 9<&-' "$PPID" "$@"
`;

let cachedIsolation: { readonly isolation: HostIsolation | undefined } | undefined;
let cachedDockerIsolation: { readonly isolation: HostIsolation | undefined } | undefined;

/** Finds a working method of creating namespaces by trying each one. The result is cached. */
export function detectHostIsolation(): HostIsolation | undefined {
  cachedIsolation ??= { isolation: tryIsolationMethods() };
  return cachedIsolation.isolation;
}

/** Finds a method of creating a sandbox that can run Docker. Containers need all capabilities and multiple users. */
export function detectDockerIsolation(): HostIsolation | undefined {
  cachedDockerIsolation ??= { isolation: tryDockerIsolationMethods() };
  return cachedDockerIsolation.isolation;
}

/** Returns whether the bounding set is known to have all capabilities. It is reduced in containers and on hardened CI runners. */
export function hasAllCapabilities(): boolean {
  const bounding = /^CapBnd:\s*([0-9a-f]+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1];
  const lastCapability = BigInt(readTextOrEmpty('/proc/sys/kernel/cap_last_cap').trim());
  return BigInt(`0x${bounding ?? '0'}`) === (1n << (lastCapability + 1n)) - 1n;
}

/** Returns the error with which the kernel denies this user the namespaces. */
export function findIsolationError(): string | undefined {
  return tryUnshare(['--user', '--map-root-user', ...UNSHARE_ARGUMENTS]);
}

function tryIsolationMethods(): HostIsolation | undefined {
  for (const { method, arguments: userArguments } of ISOLATION_METHODS) {
    const args = [...userArguments, ...UNSHARE_ARGUMENTS];
    if (tryUnshare(args) === undefined) return { method, prefix: getPidNamespacePrefix(args) };
  }
  return undefined;
}

function tryDockerIsolationMethods(): HostIsolation | undefined {
  const standard = detectHostIsolation();
  if (standard?.method === 'user with subordinate UIDs') return standard;
  if (standard?.method !== 'root') return undefined;
  if (hasAllCapabilities()) return standard;
  const isolation: HostIsolation = {
    method: 'root in a user namespace',
    prefix: ['sh', '-c', IDENTITY_USERNS_SCRIPT, 'sh', ...getPidNamespacePrefix(UNSHARE_ARGUMENTS)],
  };
  return isIsolationUsable(isolation) ? isolation : undefined;
}

function isIsolationUsable({ prefix }: HostIsolation): boolean {
  const [program, ...argv] = prefix;
  return spawnSync(program, [...argv, 'true'], { stdio: 'ignore' }).status === 0;
}

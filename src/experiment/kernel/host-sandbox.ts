import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { dieWithParent } from '../../base/linux/process/die-with-parent.ts';
import { SYSTEM_PATH } from '../../base/linux/paths/system-path.ts';
import { HOST_DOCKER_PREFIX, detectDockerIsolation, detectHostIsolation } from './host-isolation.ts';
import { distDirectory } from './package-paths.ts';
import { SandboxProcess } from './sandbox-process.ts';
import type { Sandbox, SandboxOptions } from './sandbox.ts';

/**
 * Prepares the sandbox. It resets the umask, because with a stricter one unprivileged daemons could not read their
 * node's root directory.
 */
const SETUP_SCRIPT = 'umask 022; hostname lab; ip link set dev lo up';

/**
 * PID 1 of the sandbox: a shell that waits for the engine and reaps orphans. When it exits, the kernel kills all
 * processes in the sandbox, which also removes its namespaces, interfaces and mounts.
 */
const REAPER_SCRIPT = `${SETUP_SCRIPT}; "$@"; exit $?`;

/**
 * With the host's Docker daemon, the sandbox has no PID namespace and so no PID 1. The engine itself is the process
 * that dies with its parent.
 */
const HOST_DOCKER_SCRIPT = `${SETUP_SCRIPT}; exec "$@"`;

/** Starts the engine in new namespaces on the host kernel. They are removed when the engine or this process exits. */
export async function startHostSandbox(options: SandboxOptions): Promise<Sandbox> {
  if (options.clock !== 'real')
    throw new ChaosError('cannot-run-here', 'the host kernel only supports real time', {
      hint: 'use --kernel embedded --clock warp',
    });
  const { module, runDirectory, args } = options;
  const program = module.startsWith('/') ? module : join(distDirectory(), module);
  // Limit V8's young generation. Otherwise, a burst of events grows it to 32 MB in each thread.
  const engine = [process.execPath, '--max-semi-space-size=4', program, runDirectory, ...args];
  // The kernel clears the parent-death signal when a process changes its user, so the prefix must not change the user
  // outside the namespaces.
  const [launcher, ...argv] = dieWithParent([...buildSandboxPrefix(options), ...engine]);
  const child = spawn(launcher, argv, {
    stdio: ['pipe', 'pipe', 'pipe'],
    detached: true,
    cwd: runDirectory,
    // There is no home directory, because files that daemons and shells write there would be left behind.
    env: {
      PATH: SYSTEM_PATH,
      HOME: '/nonexistent',
      LANG: 'C.UTF-8',
      TZ: 'UTC',
      TERM: 'dumb',
      CHAOS_LAYERS: (options.layers ?? []).join(':'),
      ...(options.userEnvironment && { CHAOS_USER_ENVIRONMENT: JSON.stringify(options.userEnvironment) }),
      ...(isRealRoot(options) && { CHAOS_ROOT_OF: 'machine' }),
    },
  });
  await new Promise<void>((resolve, reject) => {
    child.once('spawn', resolve);
    child.once('error', reject);
  });
  return new SandboxProcess(child.pid ?? 0, child, {
    messages: child.stdout,
    input: child.stdin,
    diagnostics: [child.stderr],
  });
}

/** Capabilities that affect the whole machine. No lab daemon needs them. */
const MACHINE_WIDE_CAPABILITIES = [
  ...['audit_control', 'dac_read_search', 'mac_admin', 'mac_override', 'sys_boot', 'sys_module'],
  ...['sys_pacct', 'sys_rawio', 'sys_time', 'syslog', 'wake_alarm'],
];

/** Returns whether root in the nodes is the real root, with no user namespace in between. */
function isRealRoot({ containers }: SandboxOptions): boolean {
  return containers === undefined && detectHostIsolation()?.method === 'root';
}

/** Returns the command prefix that starts the engine in its sandbox. */
function buildSandboxPrefix(options: SandboxOptions): readonly string[] {
  const { containers } = options;
  if (containers === 'host') return [...HOST_DOCKER_PREFIX, 'sh', '-c', HOST_DOCKER_SCRIPT, 'sh'];
  const isolation = containers === 'own' ? detectDockerIsolation() : detectHostIsolation();
  if (isolation === undefined)
    throw new ChaosError('cannot-run-here', 'this user is not permitted to create namespaces', {
      hint: 'run as root, or use chaos run --kernel embedded',
    });
  const dropped = MACHINE_WIDE_CAPABILITIES.map((name) => `-${name}`).join(',');
  const dropCapabilities = isRealRoot(options) ? ['setpriv', '--bounding-set', dropped, '--'] : [];
  return [...isolation.prefix, ...dropCapabilities, 'sh', '-c', REAPER_SCRIPT, 'sh'];
}

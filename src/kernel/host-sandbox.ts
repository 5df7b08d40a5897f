import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { ChaosError } from '../errors/chaos-error.ts';
import { dieWithParent } from '../linux/process/die-with-parent.ts';
import { SYSTEM_PATH } from './find-program.ts';
import {
  HOST_DOCKER_PREFIX,
  detectDockerIsolation,
  detectHostIsolation,
} from './host-isolation.ts';
import { distDirectory } from './package-paths.ts';
import { SandboxProcess } from './sandbox-process.ts';
import type { Sandbox, SandboxOptions } from './sandbox.ts';

/** Of this user it may be another one, and then daemons, which are no root, could not even read the root of their node. */
const SETUP_SCRIPT = 'umask 022; hostname lab; ip link set dev lo up';

/**
 * PID 1 of the sandbox: a shell that waits for the engine and reaps whatever else is orphaned. When it ends, the kernel
 * kills every process in there, and with the last of them go namespaces, interfaces and mounts.
 */
const REAPER_SCRIPT = `${SETUP_SCRIPT}; "$@"; exit $?`;

/** Beside a Docker of the machine there is no PID 1 of ours: the engine is the process that dies with its starter. */
const HOST_DOCKER_SCRIPT = `${SETUP_SCRIPT}; exec "$@"`;

/** Starts the engine in fresh namespaces on the host's kernel; they end when it ends, or when this process does. */
export async function startOnHost(options: SandboxOptions): Promise<Sandbox> {
  if (options.clock !== 'real')
    throw new ChaosError('cannot-run-here', 'the host kernel only supports real time', {
      hint: '--kernel embedded --clock warp',
    });
  const { module, runDirectory, args } = options;
  const program = module.startsWith('/') ? module : join(distDirectory(), module);
  // a burst of events grows the young generation of each thread to 32 MB otherwise
  const engine = [process.execPath, '--max-semi-space-size=4', program, runDirectory, ...args];
  // the death signal is lost with a change of user, so nothing after it may change it outside of the namespaces
  const [starter, ...argv] = dieWithParent([...buildSandboxPrefix(options), ...engine]);
  const child = spawn(starter, argv, {
    stdio: ['pipe', 'pipe', 'pipe'],
    detached: true,
    cwd: runDirectory,
    // no home: what daemons and shells write there would stay
    env: {
      PATH: SYSTEM_PATH,
      HOME: '/nonexistent',
      LANG: 'C.UTF-8',
      TZ: 'UTC',
      TERM: 'dumb',
      CHAOS_LAYERS: (options.layers ?? []).join(':'),
      ...(isRootOfMachine(options) && { CHAOS_ROOT_OF: 'machine' }),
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

/** Capabilities over the whole machine, of which no daemon of a lab has any use. */
const MACHINE_WIDE_CAPABILITIES = [
  ...['audit_control', 'dac_read_search', 'mac_admin', 'mac_override', 'sys_boot', 'sys_module'],
  ...['sys_pacct', 'sys_rawio', 'sys_time', 'syslog', 'wake_alarm'],
];

/** No user namespace is between the nodes and the machine. */
function isRootOfMachine({ containers }: SandboxOptions): boolean {
  return containers === undefined && detectHostIsolation()?.who === 'root';
}

/** argv that is put before the engine's. */
function buildSandboxPrefix(options: SandboxOptions): readonly string[] {
  const { containers } = options;
  if (containers === 'host') return [...HOST_DOCKER_PREFIX, 'sh', '-c', HOST_DOCKER_SCRIPT, 'sh'];
  const isolation = containers === 'own' ? detectDockerIsolation() : detectHostIsolation();
  if (isolation === undefined)
    throw new ChaosError('cannot-run-here', 'this user is not permitted to create namespaces', {
      hint: 'run as root, or use chaos run --kernel embedded',
    });
  const dropped = MACHINE_WIDE_CAPABILITIES.map((name) => `-${name}`).join(',');
  const dropCapabilities = isRootOfMachine(options)
    ? ['setpriv', '--bounding-set', dropped, '--']
    : [];
  return [...isolation.prefix, ...dropCapabilities, 'sh', '-c', REAPER_SCRIPT, 'sh'];
}

import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { once } from 'node:events';
import type Docker from 'dockerode';
import { ChaosError, errorMessage } from '../../../../base/errors/chaos-error.ts';
import { libc } from '../../../../base/linux/syscall/libc.ts';
import { inNetns } from '../../../../base/linux/syscall/namespaces.ts';
import { createDockerClient } from '../../../undo/docker.ts';
import { readLogTail } from '../../supervise/log-tail.ts';
import type { LabDocker } from './lab-docker.ts';

/** Holds the daemon's socket and runtime state. */
export const PRIVATE_DOCKER_DIRECTORY = '/run/chaos-docker';
const ADDRESS = `unix://${PRIVATE_DOCKER_DIRECTORY}/docker.sock`;
const CONFIG_DIRECTORY = '/etc/docker';
const READY_TIMEOUT_MS = 60_000;
const READY_POLL_MS = 50;

/** A Docker daemon that runs inside a sandbox and exits with it. It is independent of the host's daemon. */
type PrivateDocker = Pick<LabDocker, 'docker' | 'address' | 'stop'>;

export interface PrivateDockerOptions {
  readonly dataRoot: string;
  readonly logPath: string;
  /**
   * The network namespace to run dockerd in. It must not be the host's, because dockerd turns on `net.ipv4.ip_forward`
   * even with `--ip-forward=false`.
   */
  readonly netnsFd: number;
  /** The parent cgroup of the containers. Default: 'docker'. */
  readonly cgroupParent?: string;
  readonly signal: AbortSignal;
}

/**
 * Starts dockerd, which starts containerd. Apart from the network namespace, it runs in the caller's namespaces, and
 * the mount namespace must be private. It creates no bridge and no firewall rules.
 * @throws ChaosError 'lab-failed' with the end of the daemon's log
 */
export async function startPrivateDocker(options: PrivateDockerOptions): Promise<PrivateDocker> {
  const { logPath, netnsFd, signal } = options;
  hideHostConfig();
  for (const each of [dirname(logPath), PRIVATE_DOCKER_DIRECTORY]) mkdirSync(each, { recursive: true });
  const log = openSync(logPath, 'a');
  const daemon = inNetns(netnsFd, () =>
    spawn('dockerd', buildDockerdArguments(options), { stdio: ['ignore', log, log] }),
  );
  closeSync(log);
  let exitReason: string | undefined;
  const exited = once(daemon, 'exit').then(
    () => void (exitReason = daemon.signalCode ?? `exit code ${String(daemon.exitCode)}`),
    (error: unknown) => void (exitReason = errorMessage(error)),
  );
  const docker = await createDockerClient(ADDRESS);
  for (let waitedMs = 0; !(await isResponding(docker)); waitedMs += READY_POLL_MS) {
    signal.throwIfAborted();
    if (exitReason !== undefined) throw daemonError(`exited (${exitReason})`, logPath);
    if (waitedMs > READY_TIMEOUT_MS) throw daemonError('is not responding', logPath);
    await sleep(READY_POLL_MS);
  }
  return { docker, address: ADDRESS, stop: () => stopDaemon(daemon, exited) };
}

/** Hides the configuration of the host's daemon (registries, hosts, a key that only root can read). */
function hideHostConfig(): void {
  mkdirSync(CONFIG_DIRECTORY, { recursive: true });
  libc.mount('chaos', CONFIG_DIRECTORY, 'tmpfs', 0, 'mode=700');
}

function buildDockerdArguments({ dataRoot, cgroupParent }: PrivateDockerOptions): readonly string[] {
  return [
    '--data-root',
    dataRoot,
    '--host',
    ADDRESS,
    '--exec-root',
    `${PRIVATE_DOCKER_DIRECTORY}/exec`,
    '--pidfile',
    `${PRIVATE_DOCKER_DIRECTORY}/dockerd.pid`,
    '--storage-driver',
    'overlay2',
    '--userland-proxy=false',
    '--bridge=none',
    ...(cgroupParent === undefined ? [] : [`--cgroup-parent=/${cgroupParent}`]),
    // chaos creates all links, so dockerd needs no firewall rules.
    '--iptables=false',
    '--ip6tables=false',
    '--ip-forward=false',
  ];
}

async function isResponding(docker: Docker): Promise<boolean> {
  try {
    await docker.ping();
    return true;
  } catch {
    return false;
  }
}

async function stopDaemon(daemon: ChildProcess, exited: Promise<void>): Promise<void> {
  daemon.kill('SIGTERM');
  await exited;
}

function daemonError(problem: string, logPath: string): ChaosError {
  const tail = readLogTail(logPath, 8);
  return new ChaosError('lab-failed', `the sandbox's dockerd ${problem}`, {
    hint:
      tail === '' ? 'if Docker is not installed, run: apt-get install docker.io' : `last lines of its log:\n${tail}`,
  });
}

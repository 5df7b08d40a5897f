import type { ChildProcess } from 'node:child_process';
import { openSync, readlinkSync } from 'node:fs';
import { readOrDefault } from '../../../../base/linux/fs/read-or-default.ts';
import type Docker from 'dockerode';
import { ChaosError } from '../../../../base/errors/chaos-error.ts';
import type { ImageConfig } from '../../../../model/topology/image-manifest.ts';
import { toImageConfig } from '../../../image/transfer/oci-config.ts';
import {
  closeNamespaces,
  inNamespaces,
  inNetns,
  replaceDescriptor,
  type NamespaceFds,
} from '../../../../base/linux/syscall/namespaces.ts';
import type {
  CommandResult,
  LabClockGuard,
  NodeExecOptions,
  NodePower,
  NodeService,
  NodeSpawnOptions,
  StartedNode,
} from '../../lab.ts';
import { collectCommandResult } from '../../../../base/linux/process/spawn.ts';
import { getMarkCommand } from '../../supervise/service-processes.ts';
import type { DaemonProcess, DaemonExit, DaemonOptions, ServiceNode } from '../../supervise/node-services.ts';
import type { ContainerRef } from '../../../undo/undo-action.ts';
import type { TopologyNode } from '../../../../model/topology/topology.ts';
import type { ContainerEvents } from './container-events.ts';
import { execInContainer, startInContainer } from './container-exec.ts';
import { ExecStartLock } from './exec-start-lock.ts';
import { ContainerSpawner } from '../../../../base/linux/process/container-spawner.ts';
import { canSetClock, findSearchPath, guardCommand, type GuardedCommand } from '../guarded-command.ts';
import type { OciConfig } from '../../../image/transfer/parse-oci-config.ts';

/** The Docker daemon that runs a lab's containers. */
export interface DockerConnection {
  readonly docker: Docker;
  /** The value for DOCKER_HOST. */
  readonly address: string;
  readonly events: ContainerEvents;
  /** Set if the daemon's programs can set the machine's clock unless chaos guards each one. */
  readonly clockGuard?: LabClockGuard | undefined;
  readonly isExistingLab?: boolean;
}

/**
 * A lab node that runs in a Docker container. Commands run through `docker exec`. chaos also enters the container's
 * namespaces directly, to open sockets and monitor its state.
 */
export class ContainerNode implements StartedNode, ServiceNode {
  readonly name: string;
  readonly topology: TopologyNode;
  readonly level = 'pid';
  /** Turns the node off and on. The driver sets this field after it has created the node's links. */
  power: NodePower | null = null;
  services: readonly NodeService[] = [];
  /** The image's configuration as Docker reports it for this container. */
  imageConfig: ImageConfig = {};
  readonly container: ContainerRef;
  readonly dockerContainer: Docker.Container;
  #initPid: number;
  #spawner: ContainerSpawner;
  #namespaceFds: NamespaceFds;
  readonly #netnsListeners = new Set<() => void>();
  readonly #startLock = new ExecStartLock();
  readonly #connection: DockerConnection;
  /** The container's PATH. */
  readonly #searchPath: string;

  private constructor(
    topology: TopologyNode,
    pid: number,
    handle: Docker.Container,
    connection: DockerConnection,
    searchPath: string,
  ) {
    this.name = topology.name;
    this.topology = topology;
    this.#initPid = pid;
    this.#spawner = new ContainerSpawner(pid);
    this.dockerContainer = handle;
    this.container = { id: handle.id, docker: connection.address };
    this.#connection = connection;
    this.#searchPath = searchPath;
    this.#namespaceFds = { net: openNamespace(pid, 'net'), ...openOtherNamespaces(pid) };
  }

  /** @param container The name or ID of a container whose processes are visible to this process. */
  static async open(topology: TopologyNode, container: string, connection: DockerConnection): Promise<ContainerNode> {
    const { docker } = connection;
    const { State, Id, Config, HostConfig } = await docker.getContainer(container).inspect();
    if (!State.Running) {
      const { ExitCode, Error: error } = State;
      const reason = error === '' ? `exit code ${ExitCode}` : error;
      throw new ChaosError('lab-failed', `node '${topology.name}': the container exited (${reason})`);
    }
    const clockGuard = canSetClock(HostConfig) ? connection.clockGuard : undefined;
    // Events identify containers by their full ID.
    const node = new ContainerNode(
      topology,
      State.Pid,
      docker.getContainer(Id),
      { ...connection, clockGuard },
      findSearchPath(Config.Env),
    );
    node.imageConfig = toImageConfig({ config: Config as NonNullable<OciConfig['config']> });
    return node;
  }

  /** The init PID of the running container, or of the last one that ran. */
  get initPid(): number {
    return this.#initPid;
  }

  /**
   * The file descriptor of the node's network namespace. The number stays the same when a restart replaces the
   * namespace.
   */
  get netnsFd(): number {
    return this.#namespaceFds.net;
  }

  onNetnsReplaced(listener: () => void): () => void {
    this.#netnsListeners.add(listener);
    return () => this.#netnsListeners.delete(listener);
  }

  /**
   * Closes the namespaces of a stopped container, except for the network namespace. An open mount namespace would keep
   * the container's overlay mounted and block a restart.
   */
  detachFromContainer(): void {
    const { net, ...others } = this.#namespaceFds;
    closeNamespaces(others);
    this.#namespaceFds = { net };
  }

  /** Switches to the process and namespaces of the restarted container. */
  attachToContainer(pid: number): void {
    this.detachFromContainer();
    replaceDescriptor(this.#namespaceFds.net, openNamespace(pid, 'net'));
    this.#namespaceFds = { net: this.#namespaceFds.net, ...openOtherNamespaces(pid) };
    this.#initPid = pid;
    this.#spawner = new ContainerSpawner(pid);
    for (const listener of [...this.#netnsListeners]) listener();
  }

  inNet<T>(body: () => T): T {
    return inNetns(this.#namespaceFds.net, body);
  }

  /** Runs `body` synchronously in all namespaces of the node. */
  runInNamespaces<T>(body: () => T): T {
    // Without the container's mount namespace, `body` would change the machine's files.
    if (this.#namespaceFds.mnt === undefined) throw new Error(`the container of node '${this.name}' is not running`);
    return inNamespaces(this.#namespaceFds, body);
  }

  get workingDirectory(): string {
    return readOrDefault('/', () => readlinkSync(`/proc/${this.initPid}/cwd`));
  }

  spawn(argv: readonly string[], options?: NodeSpawnOptions): ChildProcess {
    return this.#spawner.spawn(this.topology.env, argv, options);
  }

  async exec(argv: readonly string[], options: NodeExecOptions = {}): Promise<CommandResult> {
    const command = this.#guard(argv, options);
    try {
      const result = await this.#startLock.runExec((onRequested) =>
        execInContainer(this.dockerContainer, command.argv, options, onRequested),
      );
      return { ...result, argv };
    } catch (error) {
      if (!isPaused(error)) throw error;
      // Docker cannot exec in a paused container, but commands that undo a fault must still run.
      return await collectCommandResult(this.spawn(argv, { ...options, ignoresPause: true }), argv, options);
    } finally {
      command.release();
    }
  }

  startDaemon(
    argv: readonly string[],
    options: DaemonOptions,
    onEnd: (end: DaemonExit) => void,
  ): Promise<DaemonProcess> {
    const isPrivileged = options.user === undefined && this.topology.settings?.container?.['privileged'] !== false;
    const prefix = options.isCommand === true ? getMarkCommand(isPrivileged) : [];
    const command = this.#guard([...prefix, ...argv], options);
    return this.#startLock.runExec(() =>
      startInContainer(this.dockerContainer, this.#connection.events, command.argv, options, (end) => {
        command.release();
        onEnd(end);
      }),
    );
  }

  pauseContainer(): Promise<void> {
    return this.#startLock.runPause(() => this.dockerContainer.pause());
  }

  #guard(argv: readonly string[], { env, isRestart }: Pick<NodeExecOptions, 'env' | 'isRestart'>): GuardedCommand {
    const { clockGuard, isExistingLab } = this.#connection;
    // A restarted program of an existing lab outlives the guard, and must then work as before.
    const guard = isRestart === true && isExistingLab === true ? undefined : clockGuard;
    return guardCommand(guard, this.#initPid, argv, env?.['PATH'] ?? this.#searchPath);
  }

  /** Closes the node's namespaces. */
  release(): void {
    closeNamespaces(this.#namespaceFds);
  }
}

function openNamespace(pid: number, namespace: string): number {
  return openSync(`/proc/${pid}/ns/${namespace}`, 'r');
}

function openOtherNamespaces(pid: number): Omit<NamespaceFds, 'net'> {
  const open = (namespace: string): number => openNamespace(pid, namespace);
  return { mnt: open('mnt'), uts: open('uts'), pid: open('pid'), ipc: open('ipc') };
}

function isPaused(error: unknown): boolean {
  const { statusCode, message } = error as { statusCode?: number; message?: string };
  return statusCode === 409 && /is paused/.test(message ?? '');
}

import type { ChildProcess } from 'node:child_process';
import type { CommandResult, NodeExecOptions, NodeSpawnOptions } from '../../base/linux/process/spawn.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import type { ProcessInfo } from '../../base/linux/process/processes.ts';
import type { LabEvent, NodeInitExit, NodeLevel } from '../../model/events/lab-events.ts';
import type { LinkNamespace } from '../wire/link-namespace.ts';
import type { ContainerBoot, ContainerRef, UndoAction } from '../undo/undo-action.ts';
import type { Ext4Volume } from '../../base/linux/block/ext4-volume.ts';
import type { LabImages } from '../../model/topology/image-manifest.ts';
import type { ServiceWarning } from '../../model/service/log-warnings.ts';
import type { ContainerLaunch, ContainerState } from '../../model/topology/container/container-process.ts';
import type { Topology, TopologyNode } from '../../model/topology/topology.ts';
import type { ConfinedPath } from '../../base/linux/fs/confined-path.ts';

export type { CommandResult, NodeExecOptions, NodeSpawnOptions };
export type { LabEvent, NodeInitExit, NodeLevel };

/** Starts a lab from a topology. */
export interface LabDriver {
  readonly name: string;
  readonly about: string;
  start(topology: Topology, context: LabContext): Promise<StartedLab>;
}

/** The services that the engine provides to a driver while it starts and runs a lab. */
export interface LabContext {
  readonly linkNamespace: LinkNamespace;
  /** The base directory for bind sources and for logs/<node>/<service>.log. */
  readonly runDirectory: string;
  readonly signal: AbortSignal;
  onEvent(event: LabEvent): void;
  /** Shows the user what a slow start is waiting for. */
  readonly onProgress?: (text: string) => void;
  /** For a lab with vendor nodes: the user's environment, plus the path of containerlab in CHAOS_CONTAINERLAB. */
  readonly userEnvironment?: Environment;
  /** Called each time a node has a new root file system, before chaos starts any program in it. */
  readonly onNodeBoot?: (node: StartedNode) => void;
  /** Called just before chaos powers a node off. */
  readonly beforePowerOff?: (node: string) => void;
  /** Called when a node has booted again and its `exec` lines have run. */
  readonly afterRestart?: (node: string) => void;
  /** Receives an `exec` line together with its output. The same text is also written to a log. */
  onExecOutput?(node: string, text: string): void;
  /**
   * Journals the undo action for a resource that would outlive the engine. Call it before creating the resource. The
   * action runs after the lab stops, or in another process if the engine dies.
   */
  journal?(description: string, undo: UndoAction): Promise<void>;
  /** The root filesystems of the nodes. Only drivers that start nodes from image layers use them. */
  readonly images?: AvailableImages;
  /** Whether root in a node is the host's real root. That is the case on the host kernel without a user namespace. */
  readonly isHostRoot?: boolean;
  /** Whether the lab has the embedded kernel to itself, so that chaos may change global settings and cgroups. */
  readonly ownsKernel?: boolean;
  readonly hasWarpClock?: boolean;
  /** Absent in the embedded kernel, where each node has its own clock. */
  readonly clockGuard?: LabClockGuard | undefined;
  /** Returns how long a node waits before it starts, in addition to its `startup-delay`. */
  readonly getStartOffsetMs?: (node: string) => number;
  /** The nodes whose disks must be block devices, because a fault drops their unsynced data. */
  readonly blockDiskNodes?: readonly string[] | undefined;
  /** What the run's faults may do. An existing lab must be prepared for it. */
  readonly faultScope?: FaultScope;
  /** The nodes whose daemons must not truncate their logs, because an observer reads them. */
  readonly observedOutputNodes?: readonly string[];
  /** Returns the additional environment variables that a daemon needs for one of the run's faults. */
  extraEnvironment?(node: string, service: string): Readonly<Record<string, string>>;
}

export interface FaultScope {
  /** The links that may lose their carrier. */
  readonly carrierLinks: readonly string[];
  /** The nodes that may be powered off. */
  readonly stoppedNodes: readonly string[];
  readonly hasStorm: boolean;
}

/** Refuses and reports attempts to set the machine's clock. */
export interface LabClockGuard {
  /** Call it when the lab has started, or without a lab if the start has failed. */
  startReporting(lab: StartedLab | undefined): void;
  /** Creates a socket to which other processes send their seccomp listeners. Returns a function that closes it. */
  receiveListeners(path: ConfinedPath): () => void;
}

export type BootedNode = Pick<StartedNode, 'name' | 'initPid' | 'runInNamespaces'>;

/** The images of a lab's nodes, and the location of their layers as the engine sees it. */
export interface AvailableImages extends LabImages {
  layerDirectory(layer: string): string;
}

export interface StartedLab {
  readonly topology: Topology;
  node(name: string): StartedNode;
  /**
   * Resolves when every node that has booted again is complete: the commands of the setup scripts have been repeated in
   * it, or it has passed its health check in an existing lab.
   */
  waitUntilConfigured?(): Promise<unknown>;
  stop(): Promise<void>;
}

/** A node of a running lab. Faults, probes and observers use it to run commands and open sockets. */
export interface StartedNode {
  readonly name: string;
  readonly topology: TopologyNode;
  readonly level: NodeLevel;
  /** The directory in which commands start. The default is `/`. */
  readonly workingDirectory?: string;
  readonly netnsFd: number;
  /**
   * The PID of the node's init process, in the engine's PID namespace. /proc/<pid>/root is the node's file system. Null
   * while the node consists only of a network namespace.
   */
  readonly initPid: number | null;
  /**
   * A descriptor for the root of the tmpfs that stores the node's file writes. Absent if the node has no such tmpfs.
   */
  readonly tmpfsRootFd?: number | null;
  /** Absent if the driver does not mount the disks itself. */
  readonly disks?: readonly NodeDisk[];
  /**
   * Returns a writable path to a file in a read-only bind, or to a file that an application container keeps while it is
   * stopped. Returns undefined for any other file.
   */
  locateFile?(path: string): ConfinedPath | undefined;
  /** The node's daemons in start order. Empty if the driver does not manage them. */
  readonly services: readonly NodeService[];
  /** Identifies the Docker container, so that another process can find it. */
  readonly container?: ContainerRef;
  /** Pauses `container`. It first waits for the programs that Docker is starting there, which can take seconds. */
  pauseContainer?(): Promise<void>;
  /** Set for an application container. It is powered off whenever its command does not run. */
  readonly status?: ContainerStatus | undefined;
  /** The power switch, or null if the driver has none. */
  readonly power: NodePower | null;
  /**
   * Calls `listener` when the node gets a new network namespace, before its interfaces are moved there. Sockets in the
   * old namespace are then useless. This happens at every boot after a power-off. Returns a function that unsubscribes.
   */
  onNetnsReplaced?(listener: () => void): () => void;
  /** Runs `body` synchronously in the node's network namespace. Sockets opened there stay there. */
  inNet<T>(body: () => T): T;
  /** Runs `body` synchronously in all namespaces of the node. */
  runInNamespaces<T>(body: () => T): T;
  /** Starts a process in all namespaces of the node. `argv[0]` is looked up in the node's PATH. */
  spawn(argv: readonly string[], options?: NodeSpawnOptions): ChildProcess;
  /** Runs a command and waits for it to exit. */
  exec(argv: readonly string[], options?: NodeExecOptions): Promise<CommandResult>;
}

export interface ContainerStatus {
  readonly state: ContainerState;
  /** Undefined until the first start. */
  readonly launch: ContainerLaunch | undefined;
  readonly check: { readonly intervalS: number };
  /** The latest test of the health check: why it failed, and its start as a value of `performance.now()`. */
  readonly health: { readonly problem: string | undefined; readonly testedAtMs: number } | undefined;
  /** False from a crash or a stop until the command has run long enough again. See `STABLE_AFTER_S`. */
  readonly isStable: boolean;
  /** Calls `listener` after each start, exit and test, and when the container becomes stable. */
  onChange(listener: () => void): void;
}

/** A directory of a node that survives when the node is powered off. */
export interface NodeDisk {
  /** The path in the node. */
  readonly path: string;
  /** The path in the engine's mount namespace. */
  readonly source: string;
  /** Undefined for a tmpfs. If the volume is shut down, `NodePower.turnOff` recovers it. */
  readonly volume: Ext4Volume | undefined;
  /** The part of `source` that is mounted. Default: all of it. */
  readonly subpath?: string;
  /** Set for an application container. */
  readonly storage?: {
    /** The root of the file system that holds the data. */
    readonly root: string;
    /** The running containers that mount it. */
    readonly users: ReadonlySet<string>;
    /** Whether a file has changed since chaos last synced it. */
    readonly hasChanged: boolean;
  };
}

/**
 * Checks whether a node is powered off. Its connections are then gone, but a client notices that only at its next
 * request.
 */
export function isPoweredOff({ power }: Pick<StartedNode, 'power'>): boolean {
  return power?.isOn === false;
}

/** A daemon that a node's image starts. */
export interface NodeService {
  readonly name: string;
  /** The PID of the main process as the engine sees it, or null while the service is not running. */
  readonly pid: number | null;
  /** The current or last main process. Absent if chaos did not start the service. */
  readonly process?: ProcessInfo | undefined;
  /** Absent if chaos did not start the service. */
  readonly logPath?: string;
  /** Returns the main process and everything that it has started. Absent if chaos did not start the service. */
  listProcesses?(): readonly ProcessInfo[];
  /** The signal that asks the service to exit, in any form that Docker accepts. Default: SIGTERM. */
  readonly stopSignal?: string | undefined;
  /** How long the service may take to exit after that signal. Default: 10 s. */
  readonly stopTimeoutS?: number | undefined;
  /** Starts the service if it is not running. Resolves when it is ready. */
  start(): Promise<void>;
  /** Delays the restarts of the node's restart policy until the returned function is called. */
  holdRestarts?(): () => void;
  /** Returns the configuration warnings logged so far, plus a warning if the daemon exited unexpectedly. */
  getWarnings?(): readonly ServiceWarning[];
  /**
   * Returns an undo action with which another process can restart the service. Absent if only the engine can restart
   * it.
   */
  getRestartAction?(): UndoAction;
}

/**
 * A node without power has no processes, interfaces or memory. Its links remain, but their peers have no carrier. When
 * power returns, the node boots with the same files, addresses and daemons as at the start of the lab.
 */
export interface NodePower {
  readonly isOn: boolean;
  /** Set if another process can power the node on. */
  readonly boot?: ContainerBoot;
  turnOff(): Promise<void>;
  /** Resolves when the node's daemons are ready. */
  turnOn(): Promise<void>;
}

import type { ChildProcess } from 'node:child_process';
import type { CommandResult, NodeExecOptions, NodeSpawnOptions } from '../linux/process/spawn.ts';
import type { ProcessInfo } from '../linux/process/processes.ts';
import type { LabEvent, NodeInitExit, NodeLevel } from '../events/lab-events.ts';
import type { LinkNamespace } from '../wire/link-namespace.ts';
import type { ContainerRef, UndoAction } from '../undo/undo-action.ts';
import type { LabImages } from '../image/manifest.ts';
import type { Topology, TopologyNode } from './topology.ts';

export type { CommandResult, NodeExecOptions, NodeSpawnOptions };
export type { LabEvent, NodeInitExit, NodeLevel };

/** What makes a lab real. */
export interface LabDriver {
  readonly name: string;
  readonly about: string;
  start(topology: Topology, context: LabContext): Promise<StartedLab>;
}

export interface LabContext {
  readonly linkNamespace: LinkNamespace;
  /** binds are relative to it; logs/<node>/<service>.log are written under it */
  readonly runDirectory: string;
  readonly signal: AbortSignal;
  onEvent(event: LabEvent): void;
  /** what an `exec` line printed, with the line; it is in a log anyway */
  onExecOutput?(node: string, text: string): void;
  /**
   * What a lab makes that does not end with its engine: written down with what removes it, before it is made. That is
   * done when the lab has been stopped, or by others when the engine has died.
   */
  journal?(about: string, undo: UndoAction): Promise<void>;
  /** for drivers that raise nodes from file trees */
  readonly images?: AvailableImages;
  /** this is the machine's kernel, and root in a node is its root */
  readonly isHostRoot?: boolean;
  /** environment variables that a daemon gets on top, because a fault of the run needs them */
  environmentOf?(node: string, service: string): Readonly<Record<string, string>>;
}

/** The trees of a lab's nodes, and where their layers are for the engine. */
export interface AvailableImages extends LabImages {
  layerDirectory(layer: string): string;
}

export interface StartedLab {
  readonly topology: Topology;
  node(name: string): StartedNode;
  stop(): Promise<void>;
}

export interface StartedNode {
  readonly name: string;
  readonly topology: TopologyNode;
  readonly level: NodeLevel;
  readonly netnsFd: number;
  /** the init's pid, as seen from the engine; its /proc/<pid>/root is the node's file system. null below level pid */
  readonly initPid: number | null;
  /** of the root directory of the tmpfs that takes what the node writes to its root; absent where that is no tmpfs of its own */
  readonly memoryFd?: number | null;
  /** its daemons, in the order in which they start; none where the driver leaves that to the node itself */
  readonly services: readonly NodeService[];
  /** of Docker; another process finds it again by that */
  readonly container?: ContainerRef;
  /** its mains switch; null where the driver cannot */
  readonly power: NodePower | null;
  /**
   * Be told when the node has another network namespace, before its interfaces are in it: sockets of the old one are of
   * no use. Gives what ends that. Absent where a node keeps its namespace whatever becomes of it.
   */
  onNetnsReplaced?(listener: () => void): () => void;
  /** run `body` synchronously in the node's network namespace (sockets opened there stay there) */
  inNet<T>(body: () => T): T;
  /** start a process with all namespaces of the node; argv[0] is looked up in the node's PATH */
  spawn(argv: readonly string[], options?: NodeSpawnOptions): ChildProcess;
  /** run a command to its end */
  exec(argv: readonly string[], options?: NodeExecOptions): Promise<CommandResult>;
}

/** A node without power has no connections; whoever asks finds out at the next request. */
export function isPoweredOff({ power }: Pick<StartedNode, 'power'>): boolean {
  return power?.isOn === false;
}

/** What a daemon has said of what it does without. */
export interface ServiceWarning {
  readonly message: string;
  /** it may be otherwise elsewhere: a run tells nothing of the lab that was meant */
  readonly changesLab: boolean;
}

/** A daemon of a node, as the image starts it. */
export interface NodeService {
  readonly name: string;
  /** of its main process, as the engine sees it; null while it does not run */
  readonly pid: number | null;
  /** its current or last main process; absent if chaos did not start the service */
  readonly process?: ProcessInfo | undefined;
  /** absent if chaos did not start the service */
  readonly logPath?: string;
  /** Start it when it does not run; resolves when it is ready. */
  start(): Promise<void>;
  /** What it has said so far of what it does without, and how it has ended by itself. */
  warnings?(): readonly ServiceWarning[];
  /** What starts it again, where another process than the engine can do that. */
  restartAction?(): UndoAction;
}

/**
 * Without power a node has no process, no interface and no memory; its links are kept, and their far ends have no
 * carrier. With power it boots: files, addresses, daemons as at the start of the lab.
 */
export interface NodePower {
  readonly isOn: boolean;
  turnOff(): Promise<void>;
  /** resolves when its daemons are ready */
  turnOn(): Promise<void>;
}

import type { CommandResult, NodeExecOptions } from '../../base/linux/process/spawn.ts';
import type { NodeFileSystem } from '../../base/linux/fs/node-path.ts';
import type { NodeRef } from './undo-action.ts';

/**
 * Gives undo actions access to nodes. The engine already has handles to its nodes; other processes must look them up
 * from a `NodeRef`.
 */
export interface UndoContext {
  node(nodeRef: NodeRef): Promise<UndoNode | AbsentNode>;
  /** Null outside the engine. */
  readonly engine: EngineUndo | null;
}

/**
 * A node that is powered off or no longer exists. Changes to its processes and network have disappeared with it, so
 * they need no undo.
 */
export interface AbsentNode {
  readonly absent: true;
  /** For messages, such as 'no longer exists'. */
  readonly reason: string;
  /** Whether the node will have the same files when it returns. */
  readonly keepsFiles: boolean;
  /** Set if chaos can reach these files. */
  readonly files?: NodeFileSystem;
}

/** A running node. */
export interface UndoNode {
  readonly absent?: false;
  readonly name: string;
  /** The node's filesystem is /proc/<pid>/root. Null if it has no private filesystem. */
  readonly initPid: number | null;
  /** Runs `body` synchronously in the node's network namespace. */
  inNet<T>(body: () => T): T;
  exec(
    argv: readonly string[],
    options: Pick<NodeExecOptions, 'timeoutMs' | 'signal' | 'isRestart'>,
  ): Promise<CommandResult>;
}

/** The undo operations that only the engine can perform. Returned strings are messages for the user. */
export interface EngineUndo {
  startService(node: string, service: string): Promise<string>;
  /**
   * Starts a command whose output goes to the node's exec.log. Returns false, and starts nothing, if the driver does
   * not support this.
   */
  runWithLog(node: string, argv: readonly string[]): boolean;
  turnOn(node: string): Promise<string>;
  /** Returns the current PID of a daemon, which may have been restarted, or null if it is not running. */
  getServicePid(node: string, service: string): number | null;
  /** Returns the names of the daemons that are expected to run for as long as the node is on. */
  listDaemons(node: string): readonly string[];
  /** Resizes a tmpfs in the engine's mount namespace. */
  resizeTmpfs(mountPoint: string, bytes: number): void;
}

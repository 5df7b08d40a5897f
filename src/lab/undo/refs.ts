import { readProcess, type ProcessInfo } from '../../base/linux/process/processes.ts';
import type { ContainerRef, NodeRef, ProcessRef } from './undo-action.ts';

/** Returns a reference that identifies the given process, even if its PID is reused. */
export function toProcessRef({ pid, startTicks, command }: ProcessInfo): ProcessRef {
  return { pid, startTicks, command };
}

interface ReferencableNode {
  readonly name: string;
  /** Null if the node has no processes. */
  readonly initPid: number | null;
  readonly container?: ContainerRef;
}

/** Returns a reference with which another process can find the node. */
export function toNodeRef({ name, initPid, container }: ReferencableNode): NodeRef {
  const init = initPid === null ? undefined : readProcess(initPid);
  return {
    name,
    init: init === undefined ? null : toProcessRef(init),
    ...(container !== undefined && { container }),
  };
}

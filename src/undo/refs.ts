import { readProcess, type ProcessInfo } from '../linux/process/processes.ts';
import type { ContainerRef, NodeRef, ProcessRef } from './undo-action.ts';

/** By what another process finds it again, and no later one with the same pid. */
export function toProcessRef({ pid, startTicks, command }: ProcessInfo): ProcessRef {
  return { pid, startTicks, command };
}

interface ReferencableNode {
  readonly name: string;
  /** null: it has no process of its own */
  readonly initPid: number | null;
  readonly container?: ContainerRef;
}

/** By what another process finds a node again. */
export function toNodeRef({ name, initPid, container }: ReferencableNode): NodeRef {
  const init = initPid === null ? undefined : readProcess(initPid);
  return {
    name,
    init: init === undefined ? null : toProcessRef(init),
    ...(container !== undefined && { container }),
  };
}

import type { ChildProcess } from 'node:child_process';
import type { ProcessInfo } from './processes.ts';

const managedPids = new Set<number>();

/** Records that a probe starts this process again when it needs it, so a fault must not restart it. */
export function markManaged(child: ChildProcess): void {
  const { pid } = child;
  if (pid === undefined) return;
  managedPids.add(pid);
  child.once('exit', () => managedPids.delete(pid));
}

export function isManaged({ pid }: ProcessInfo): boolean {
  return managedPids.has(pid);
}

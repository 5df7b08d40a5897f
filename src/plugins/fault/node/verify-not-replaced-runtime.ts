import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { isAlive, isExiting, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import type { NodeFaultContext } from '../inject.ts';
import { listMainProcesses } from './process-runtime.ts';
import { formatProcessTarget, type ProcessTarget } from './process-target.ts';

/** For a fault that acts on the running processes and their children. A program escapes from it by being restarted. */
export function verifyNotReplaced(
  node: StartedNode,
  target: ProcessTarget,
  isAffected: (process: ProcessInfo) => boolean,
  { verifyEffect }: NodeFaultContext,
): void {
  const originals = listMainProcesses(node, target);
  verifyEffect(() => {
    if (originals.every(isAlive)) return undefined;
    const current = listMainProcesses(node, target);
    if (current.every((each) => isAffected(each) || isExiting(each))) return undefined;
    return {
      partial: `${formatProcessTarget(target)} on ${node.name} was restarted during the fault, and ran without it from then on`,
    };
  });
}

import { readFileSync } from 'node:fs';
import type { ProcessInfo } from '../../linux/process/processes.ts';
import { toProcessRef } from '../../undo/refs.ts';
import { formatProcessName, setSoftLimit, readSoftLimit } from '../../undo/processes.ts';
import type { MemoryPressureParams } from './memory-pressure.ts';
import type { InjectNodeFault } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { findProcessTrees } from '../node/process-runtime.ts';
import { verifySameBoot } from '../node/verify-same-boot-runtime.ts';

/** Limits the address space (RLIMIT_AS) of each target process to its current size plus `headroom`. */
export const injectMemoryPressure: InjectNodeFault = injectInEachNode(async (node, context) => {
  const { fault, undo } = context;
  verifySameBoot(node, context);
  const { headroom, ...target } = fault.params as MemoryPressureParams;
  const messages: string[] = [];
  for (const targetProcess of findProcessTrees(node, target)) {
    const name = formatProcessName(targetProcess);
    const originalLimit = readSoftLimit(targetProcess);
    const usedBytes = readVirtualSizeBytes(targetProcess);
    await undo.step({
      about: `${node.name}: restore the address space limit of ${name} to ${originalLimit}`,
      apply: () => {
        setSoftLimit(targetProcess, (usedBytes + headroom).toString());
      },
      undo: { do: 'address-space', node: node.name, process: toProcessRef(targetProcess), limit: originalLimit },
    });
    messages.push(`${name}: uses ${usedBytes} bytes, limit ${readSoftLimit(targetProcess)}`);
  }
  return `${node.name}: ${messages.join(', ')}`;
});

/** Returns the size that RLIMIT_AS limits: VmSize in /proc/<pid>/status, converted from kB. */
function readVirtualSizeBytes({ pid }: ProcessInfo): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(/^VmSize:\s+(\d+) kB$/mu.exec(status)?.[1] ?? 0) * 1024;
}

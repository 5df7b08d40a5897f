import { maxOf } from '../../../base/collections/lists.ts';
import { isAlive, lastPid, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import { formatSize } from '../../../input/scenario/units.ts';
import { toProcessRef } from '../../../lab/undo/refs.ts';
import { formatProcessName, setSoftLimit, readSoftLimit } from '../../../lab/undo/processes.ts';
import { MemoryMeter, readMemoryUsage } from './memory-meter-runtime.ts';
import type { MemoryPressureParams } from './memory-pressure.ts';
import type { InjectNodeFault } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { findProcessTrees, listStartedProcesses } from '../node/process-runtime.ts';
import { formatProcessTarget } from '../node/process-target.ts';
import { verifyNotReplaced } from '../node/verify-not-replaced-runtime.ts';
import { verifySameBoot } from '../node/verify-same-boot-runtime.ts';

const SAMPLE_INTERVAL_MS = 500;
/** Every program can still fill the spare pages of its stacks and its heap. */
const TOLERANCE_BYTES = 2 * 2 ** 20;

/**
 * Limits the address space (RLIMIT_AS) of each target process to its current size plus `headroom`. That does not stop a
 * runtime that has reserved its heap in advance, so the fault is verified by the real memory of the processes.
 */
export const injectMemoryPressure: InjectNodeFault = injectInEachNode(async (node, context) => {
  const { fault, undo, verifyEffect } = context;
  const { headroom, ...target } = fault.params as MemoryPressureParams;
  verifySameBoot(node, context);
  const processes = findProcessTrees(node, target);
  /** Maps each limit of this fault to the limit that it has replaced. */
  const originalLimits = new Map<string, string>();
  const findOriginalLimit = (each: ProcessInfo): string | undefined => originalLimits.get(readSoftLimit(each));
  verifyNotReplaced(node, target, (each) => findOriginalLimit(each) !== undefined, context);
  const meter = new MemoryMeter(processes);
  let tracked = processes;
  let scannedPid = 0;
  const listTrees = (alive: readonly ProcessInfo[]): readonly ProcessInfo[] => {
    scannedPid = lastPid();
    return listStartedProcesses(
      node,
      alive.filter(({ parent }) => alive.every(({ pid }) => pid !== parent)),
    );
  };
  const sample = (): void => {
    const alive = tracked.filter(isAlive);
    // Listing all processes is slow, and finds nothing new unless one was created.
    tracked = scannedPid === lastPid() ? alive : listTrees(alive);
    meter.sample(tracked);
  };
  let timer: NodeJS.Timeout | undefined;
  // This step is undone last, when the parents no longer pass their limit on.
  await undo.step({
    about: `${node.name}: restore the address space limits of new child processes`,
    apply: () => {
      timer = setInterval(sample, SAMPLE_INTERVAL_MS).unref();
    },
    release: () => {
      clearInterval(timer);
      for (const each of listTrees(tracked.filter(isAlive))) {
        const limit = findOriginalLimit(each);
        if (limit !== undefined) setSoftLimit(each, limit);
      }
    },
    undo: { do: 'nothing' },
    describeUndo: () => `${node.name}: real memory grew by up to ${meter.growthBytes} bytes`,
  });
  const messages: string[] = [];
  for (const targetProcess of processes) {
    const name = formatProcessName(targetProcess);
    const originalLimit = readSoftLimit(targetProcess);
    const usedBytes = readMemoryUsage(targetProcess).virtual;
    const limit = (usedBytes + headroom).toString();
    originalLimits.set(limit, originalLimit);
    await undo.step({
      about: `${node.name}: restore the address space limit of ${name} to ${originalLimit}`,
      apply: () => {
        setSoftLimit(targetProcess, limit);
      },
      undo: { do: 'address-space', node: node.name, process: toProcessRef(targetProcess), limit: originalLimit },
    });
    messages.push(`${name}: uses ${usedBytes} bytes, limit ${readSoftLimit(targetProcess)}`);
  }
  const highestLimit = maxOf([...originalLimits.keys()].map(Number));
  verifyEffect(() => {
    sample();
    const hasEscaped = (each: ProcessInfo): boolean => {
      const limit = readSoftLimit(each);
      return isAlive(each) && (limit === 'unlimited' || Number(limit) > highestLimit);
    };
    if (processes.some(hasEscaped))
      return { partial: `${formatProcessTarget(target)} on ${node.name} got a higher memory limit during the fault` };
    if (meter.growthBytes <= headroom + TOLERANCE_BYTES) return undefined;
    return {
      partial: `${formatProcessTarget(target)} on ${node.name} took more real memory than the headroom of ${formatSize(headroom)}. The fault cannot limit a heap that was reserved in advance, as in Java or Go`,
    };
  });
  return `${node.name}: ${messages.join(', ')}`;
});

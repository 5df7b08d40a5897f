import { listDirectory } from '../../base/linux/fs/list-directory.ts';
import { readProcFile, splitStatFields } from '../../base/linux/process/process-details.ts';
import { descendants, isSuspended, listProcesses, processTreeCpuMs } from '../../base/linux/process/processes.ts';

const MAX_INTERVAL_MS = 1000;
const MIN_SAMPLE_COUNT = 10;
/** A process may wait for a broken disk forever, so by default a timeout is extended by at most this factor. */
const DEFAULT_MAX_EXTENSION = 15;

/**
 * Like `setTimeout`, but counts only the time in which a process tree computes or sleeps voluntarily. Time does
 * not count while the tree waits for a CPU or a disk, or while its root or this process is suspended.
 * Dispose of the result to cancel the timeout.
 */
export function setFairTimeout(
  rootPid: number,
  timeoutMs: number,
  onTimeout: () => void,
  maxExtension: number = DEFAULT_MAX_EXTENSION,
): Disposable {
  const intervalMs = Math.min(MAX_INTERVAL_MS, timeoutMs / MIN_SAMPLE_COUNT);
  let countedMs = 0;
  // Most timeouts are canceled early, so the first sample also waits for the timer.
  let previous: TreeSample | undefined;
  const timer = setInterval(() => {
    const sample = sampleTree(rootPid);
    if (previous !== undefined) {
      const sleptMs = sample.isHeldUp ? 0 : intervalMs - Math.max(0, sample.runQueueMs - previous.runQueueMs);
      // A late timer counts as one interval, because the tree may have been waiting for this process.
      countedMs += Math.min(intervalMs, Math.max(sample.cpuMs - previous.cpuMs, sleptMs, intervalMs / maxExtension));
    }
    previous = sample;
    if (countedMs < timeoutMs) return;
    clearInterval(timer);
    onTimeout();
  }, intervalMs);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

interface TreeSample {
  readonly cpuMs: number;
  /** The total time that the threads have waited for a CPU. The kernel adds a wait only when it ends. */
  readonly runQueueMs: number;
  /** Whether the root is suspended, or a thread needs a CPU or a disk. */
  readonly isHeldUp: boolean;
}

function sampleTree(rootPid: number): TreeSample {
  let runQueueNs = 0;
  let isHeldUp = isSuspended(rootPid);
  for (const { pid } of descendants(rootPid, listProcesses())) {
    for (const thread of listDirectory(`/proc/${pid}/task`)) {
      // A thread over its CPU quota is in state R. The freezer of cgroup v1 shows as D.
      const [state] = splitStatFields(readProcFile(pid, `task/${thread}/stat`));
      isHeldUp ||= state === 'R' || state === 'D';
      runQueueNs += Number(readProcFile(pid, `task/${thread}/schedstat`).split(' ')[1] ?? 0);
    }
  }
  return { cpuMs: processTreeCpuMs(rootPid), runQueueMs: runQueueNs / 1e6, isHeldUp };
}

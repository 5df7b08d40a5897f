import { maxOf } from '../../../base/collections/lists.ts';
import { readProcFile } from '../../../base/linux/process/process-details.ts';
import type { ProcessInfo } from '../../../base/linux/process/processes.ts';

/** Sizes in bytes, from /proc/<pid>/status (proc(5)). They are 0 for a process that has exited. */
interface MemoryUsage {
  /** The size that RLIMIT_AS limits. */
  readonly virtual: number;
  /** Real memory, without the mapped files, which the kernel can drop. */
  readonly real: number;
  readonly files: number;
  /** The highest resident size so far, with the mapped files. */
  readonly peak: number;
}

export function readMemoryUsage({ pid }: ProcessInfo): MemoryUsage {
  const status = readProcFile(pid, 'status');
  const read = (key: string): number =>
    Number(new RegExp(`^${key}:\\s+(\\d+) kB$`, 'mu').exec(status)?.[1] ?? 0) * 1024;
  return {
    virtual: read('VmSize'),
    real: read('RssAnon') + read('RssShmem') + read('VmSwap'),
    files: read('RssFile'),
    peak: read('VmHWM'),
  };
}

/** Measures the largest growth in the real memory of any one process. */
export class MemoryMeter {
  readonly #baselines: ReadonlyMap<number, MemoryUsage>;
  /** A new process starts as a copy of its parent. */
  readonly #childBaseline: Pick<MemoryUsage, 'real' | 'peak'>;
  growthBytes = 0;

  constructor(processes: readonly ProcessInfo[]) {
    this.#baselines = new Map(processes.map((each) => [each.pid, readMemoryUsage(each)]));
    this.#childBaseline = { real: maxOf([...this.#baselines.values()].map(({ real }) => real)), peak: 0 };
  }

  sample(processes: readonly ProcessInfo[]): void {
    for (const each of processes) {
      const baseline = this.#baselines.get(each.pid) ?? this.#childBaseline;
      const { real, files, peak } = readMemoryUsage(each);
      // A new peak also shows memory that was freed again between two samples.
      const highest = Math.max(real, peak > baseline.peak ? peak - files : 0);
      this.growthBytes = Math.max(this.growthBytes, highest - baseline.real);
    }
  }
}

import type { RunFile } from '../run-file/run-file.ts';

export function formatClockName(clock: RunFile['clock']): string {
  return clock === 'real' ? 'real time' : 'warp clock';
}

/** Formats the choice, as in 'embedded kernel, warp clock: idle time is skipped'. */
export function formatKernelChoice({ kernel, clock, why }: Pick<RunFile, 'kernel' | 'clock' | 'why'>): string {
  return `${kernel} kernel, ${formatClockName(clock)}: ${why}`;
}

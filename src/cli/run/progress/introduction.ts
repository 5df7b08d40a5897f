import { formatClockName } from '../../../kernel/format-choice.ts';
import { describePlan } from '../../../plan/describe/describe-plan.ts';
import type { RunFile } from '../../../events/run-file.ts';
import { formatElapsedMs } from '../../format-time.ts';

function formatKernelLine({ kernel, clock, why }: RunFile): string {
  return `kernel    ${kernel}, ${formatClockName(clock)}: ${why}`;
}

/** Formats the `--verbose` header of a run: its timeline, where it runs and why, and its expected duration. */
export function formatIntroduction(run: RunFile): string {
  const { plan, clock, docker, noFaults } = run;
  const labTime = formatElapsedMs((plan.ready.holdNs + plan.longestNs) / 1e6);
  const expectedDuration =
    clock === 'warp'
      ? `a fraction of the lab time (up to ${labTime} of lab time)`
      : `up to ${labTime}, the same as the lab time`;
  return [
    describePlan(plan).trimEnd(),
    formatKernelLine(run),
    ...(docker ? [`docker    ${docker.why}`] : []),
    `duration  ${expectedDuration}`,
    ...(noFaults ? ['control   no faults are injected (--no-faults)'] : []),
    '',
  ].join('\n');
}

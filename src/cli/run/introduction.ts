import { clockName } from '../../kernel/choice-text.ts';
import { describePlan } from '../../plan/describe/describe-plan.ts';
import type { RunFile } from '../../record/run-file.ts';
import { textOfMs } from '../duration-text.ts';

function kernelLine({ kernel, clock, why }: RunFile): string {
  return `kernel    ${kernel}, ${clockName(clock)}: ${why}`;
}

/** Before the start, where everything is asked for: the timeline, where it runs and why, how long it takes. */
export function introduction(run: RunFile): string {
  const { plan, clock, docker, noFaults } = run;
  const labTime = textOfMs((plan.ready.holdNs + plan.longestNs) / 1e6);
  const wall =
    clock === 'warp'
      ? `a fraction of the lab time (up to ${labTime} of lab time)`
      : `up to ${labTime}, the same as the lab time`;
  return [
    describePlan(plan).trimEnd(),
    kernelLine(run),
    ...(docker ? [`docker    ${docker.why}`] : []),
    `duration  ${wall}`,
    ...(noFaults ? ['control   no faults are injected (--no-faults)'] : []),
    '',
  ].join('\n');
}

import { formatCount } from '../../base/text/format.ts';
import { formatElapsedMs } from '../format-time.ts';
import type { HuntProgress } from '../../orchestration/hunt/hunt-session.ts';

export function formatHuntProgress(progress: HuntProgress | undefined): readonly string[] {
  if (progress === undefined) return ['running the lab without faults'];
  const { coverage, triage, searchMs, limitMs, maxSchedules, runCount } = progress;
  const { pass, fail, inconclusive } = coverage.outcomes;
  const limit = limitMs === Infinity ? '' : ` of ${formatElapsedMs(limitMs)}`;
  const total = maxSchedules === undefined ? '' : ` of ${maxSchedules}`;
  const open = triage.findings.filter(({ status }) => status === 'open');
  const shrinking = triage.findings.find(({ status }) => status === 'shrinking');
  return [
    `${formatElapsedMs(searchMs)}${limit}, schedule ${coverage.scheduleCount}${total}: ${pass} passed, ${fail} failed, ${inconclusive} inconclusive`,
    `${formatCount(open.length, 'finding')}, ${formatCount(runCount, 'run')}, ${formatCount(coverage.combinations.size, 'signal combination')}`,
    ...(shrinking === undefined
      ? []
      : [`examining "${shrinking.check}" with ${formatCount(shrinking.trial.schedule.steps.length, 'step')}`]),
  ];
}

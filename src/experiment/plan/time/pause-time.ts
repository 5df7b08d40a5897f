import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { PlannedStep } from '../plan.ts';
import { parseTimeReference } from './time-reference.ts';

/** Returns the planned time of `--pause-at` in ns since the lab became ready, or undefined if the text is invalid. */
export function findPauseTimeNs(steps: readonly PlannedStep[], text: string): number | undefined {
  const time = parseTimeReference(
    text,
    steps.map(({ id }) => id),
  );
  if (time === undefined) return undefined;
  const step = steps.find(({ id }) => id === time.step);
  return (step?.[time.edge === 'end' ? 'endNs' : 'startNs'] ?? 0) + time.offsetNs;
}

/** Like `findPauseTimeNs`, but throws a usage error if the text is invalid. */
export function getPauseTimeNs(steps: readonly PlannedStep[], text: string): number {
  const atNs = findPauseTimeNs(steps, text);
  if (atNs === undefined) throw new ChaosError('usage', `--pause-at: unknown step or time ${text}`);
  return atNs;
}

import { ChaosError } from '../errors.ts';
import type { PlannedStep } from './plan.ts';
import { parseTimeReference } from './time-text.ts';

/** The planned time of `--pause-at`, in ns since ready: `STEP`, `STEP+1s` or `41s`. Undefined for any other text. */
export function pauseTimeNs(steps: readonly PlannedStep[], text: string): number | undefined {
  const startOf = (name: string): number | undefined =>
    steps.find(({ id }) => id === name)?.startNs;
  const start = startOf(text);
  if (start !== undefined) return start;
  const time = parseTimeReference(text);
  if (time === undefined) return undefined;
  const fromNs = time.step === undefined ? 0 : startOf(time.step);
  return fromNs === undefined ? undefined : fromNs + time.offsetNs;
}

/** Like `pauseTimeNs`, for a text that has been validated. */
export function knownPauseTimeNs(steps: readonly PlannedStep[], text: string): number {
  const atNs = pauseTimeNs(steps, text);
  if (atNs === undefined) throw new ChaosError('usage', `--pause-at: unknown step or time ${text}`);
  return atNs;
}

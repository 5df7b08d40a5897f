import { livesOn } from '../../check/not-back.ts';
import { ChaosError } from '../../errors.ts';
import type { Plan } from '../../plan/plan.ts';
import { failedCheck } from '../../why/failed-check.ts';
import { pinnedPlan } from '../../why/pinned-plan.ts';
import { judge } from '../judge.ts';
import { readRunAgain, type RunAgain } from './replay.ts';

/** A check that failed in a stored run, with what it takes to run that again. */
export interface Failure {
  readonly directory: string;
  readonly check: string;
  /** of the run's events */
  readonly digest: string;
  readonly again: RunAgain;
  readonly pinned: Plan;
}

/**
 * @param name undefined: the only check that failed
 * @throws ChaosError 'usage' | 'not-found'
 */
export function readFailure(directory: string, name: string | undefined): Failure {
  const { source, result } = judge(directory);
  const { run, events, context, digest } = source;
  const refusal = (why: string, hint: string): ChaosError =>
    new ChaosError('usage', `${directory} cannot be tried again: ${why}`, { hint });
  if (livesOn(run)) {
    throw refusal('its lab lives on, so no two runs begin alike', 'run the scenario on a lab file');
  }
  if (run.pauseAt !== null) {
    throw refusal('its lab may have been changed by hand', 'run it without --pause-at');
  }
  if (result.endReason !== 'completed') {
    throw refusal(`it did not come to its end (${result.endReason})`, 'its command is in run.json');
  }
  const check = failedCheck(result, name);
  const guard = check.signals.find((path) => path.startsWith('guard.'));
  if (guard !== undefined) {
    throw refusal(
      `the check reads ${guard}, and no guard can trip where steps keep their times`,
      "ask about a check of the guard's condition",
    );
  }
  const again = readRunAgain(directory);
  const played = { ...again.plan, steps: run.plan.steps };
  return {
    directory,
    check: check.name,
    digest,
    again,
    pinned: pinnedPlan(played, events, context.times, check),
  };
}

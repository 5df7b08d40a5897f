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
    new ChaosError('usage', `cannot rerun ${directory}: ${why}`, { hint });
  if (livesOn(run)) {
    throw refusal(
      'it used an existing lab, so reruns would not start from the same state',
      'run the scenario with a lab file',
    );
  }
  if (run.pauseAt !== null) {
    throw refusal(
      'it was paused, so its lab may have been changed manually',
      'run it without --pause-at',
    );
  }
  if (result.endReason !== 'completed') {
    throw refusal(
      `it did not complete (${result.endReason})`,
      'run it again; the command is in run.json',
    );
  }
  const check = failedCheck(result, name);
  const guard = check.signals.find((path) => path.startsWith('guard.'));
  if (guard !== undefined) {
    throw refusal(
      `the check reads ${guard}, but guards cannot trigger in reruns, which use fixed step times`,
      "choose a check that tests the guard's condition directly",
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

import { maxOf } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { findPauseTimeNs } from '../../../experiment/plan/time/pause-time.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { getTimeReferenceHint } from '../../../experiment/plan/time/time-reference.ts';

/**
 * The options that hold a lab, which means that it stays up for the user to inspect: `--pause-at` and
 * `--keep-on-failure`.
 */
export interface HoldSettings {
  readonly 'pause-at'?: string | undefined;
  readonly 'keep-on-failure'?: boolean;
}

/** Returns true if a run may pause or keep its lab. Such runs execute one at a time, with full output. */
export function mayPauseOrKeepLab(settings: HoldSettings): boolean {
  return settings['pause-at'] !== undefined || settings['keep-on-failure'] === true;
}

/** @throws ChaosError 'usage' if this scenario does not support the given `--pause-at` or `--keep-on-failure` */
export function checkPlanSupportsHold(plan: Plan, settings: HoldSettings): void {
  if (settings['keep-on-failure'] === true && plan.topology.attached !== undefined && !plan.topology.attached.deploy) {
    throw new ChaosError('usage', `--keep-on-failure: ${plan.file} uses an existing lab, which stays up anyway`);
  }
  if (settings['pause-at'] !== undefined) checkPauseTarget(plan, settings['pause-at']);
}

function checkPauseTarget(plan: Plan, pauseAt: string): void {
  // A step that a signal starts or ends prevents pausing. The end of an `act:` step does not count, because that step
  // ends when its command exits.
  const triggeredStep = plan.steps.find(
    ({ starts, ends, act }) => starts !== undefined || (ends !== undefined && act === undefined),
  );
  if (triggeredStep !== undefined) {
    throw new ChaosError(
      'usage',
      `--pause-at: cannot pause ${plan.file}, because signals trigger the start or end of step ${triggeredStep.id}`,
    );
  }
  const atNs = findPauseTimeNs(plan.steps, pauseAt);
  if (atNs === undefined) {
    const ids = plan.steps.map(({ id }) => id);
    throw new ChaosError('usage', `--pause-at: ${plan.file} has no step ${pauseAt}`, {
      hint:
        getTimeReferenceHint(pauseAt, ids) ??
        `available steps: ${ids.join(', ')}; STEP+1s and a time such as 41s also work`,
    });
  }
  const endNs = Math.max(0, maxOf(plan.steps.map((step) => step.endNs)));
  if (atNs > endNs) {
    throw new ChaosError(
      'usage',
      `--pause-at: ${pauseAt} is after the last step of ${plan.file}, which ends at ${endNs / 1e9}s`,
    );
  }
}

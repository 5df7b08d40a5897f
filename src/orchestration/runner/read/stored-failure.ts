import { formatNs } from '../../../base/text/format.ts';
import { labOutlivesRun } from '../../../results/check/validity/restart-failures.ts';
import { explainEarlyEnd } from '../../../results/check/log/run-times.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { endWhenDecided } from '../../../search/why/end-when-decided.ts';
import { findFailedCheck } from '../../../search/why/failed-check.ts';
import { toPinnedPlan } from '../../../search/why/pinned-plan.ts';
import { rejectVendorLab } from '../driver.ts';
import { evaluateRunDirectory } from '../evaluate-run-directory.ts';
import { readRerunRequest, type RerunRequest } from './rerun-request.ts';

/**
 * A check that failed in a stored run, with the data needed to repeat the run. The pinned plan is the run's plan with
 * each step fixed to the time at which it happened.
 */
export interface StoredFailure {
  readonly directory: string;
  readonly check: string;
  /** The checksum of the run's event log. */
  readonly digest: string;
  readonly rerunRequest: RerunRequest;
  readonly pinnedPlan: Plan;
}

/**
 * Reads a failed check from a stored run, for `chaos why`.
 * @param name the check name. Undefined selects the only failed check.
 * @throws ChaosError 'usage' | 'not-found'
 */
export function readFailure(directory: string, name: string | undefined): StoredFailure {
  const { reportSource, result } = evaluateRunDirectory(directory);
  const { run, events, context, digest } = reportSource;
  const rerunError = (reason: string, hint: string): ChaosError =>
    new ChaosError('usage', `cannot rerun ${directory}: ${reason}`, { hint });
  rejectVendorLab(
    run.plan.topology,
    'their runs cannot be repeated',
    'remove steps from the scenario, and run it again',
  );
  if (labOutlivesRun(run)) {
    throw rerunError(
      'it used an existing lab, so reruns would not start from the same state',
      'run the scenario with a lab file',
    );
  }
  if (run.pauseAt !== null) {
    throw rerunError('it was paused, so its lab may have been changed manually', 'run it without --pause-at');
  }
  if (result.endReason !== 'completed') {
    const { times } = context;
    const cause = times.reason === 'never-ready' ? 'the lab never became ready' : explainEarlyEnd(times);
    const logEnd = times.ready ? `; its last event is at ${formatNs(events.at(-1)?.t ?? 0)}` : '';
    throw rerunError(`it did not complete (${cause}${logEnd})`, 'run it again; the command is in run.json');
  }
  const check = findFailedCheck(result, name);
  const guard = check.signals.find((path) => path.startsWith('guard.'));
  if (guard !== undefined) {
    throw rerunError(
      `the check reads ${guard}, but guards cannot trigger in reruns, which use fixed step times`,
      "choose a check that tests the guard's condition directly",
    );
  }
  const rerunRequest = readRerunRequest(directory);
  const executedPlan = { ...rerunRequest.plan, steps: run.plan.steps };
  const pinnedPlan = endWhenDecided(toPinnedPlan(executedPlan, events, context.times, check), check, context);
  return { directory, check: check.name, digest, rerunRequest, pinnedPlan };
}

import type { LabFailure } from '../lab/failures.ts';
import type { ReviewTiming } from '../lab/timing.ts';
import type { BootCheck } from './boot-check.ts';
import type { FailureTrial } from './failure-trial.ts';
import type { ConfirmedByPrediction } from './judge.ts';
import type { ReviewCase } from './sample.ts';
import type { LongFailureResult } from './slow-failover.ts';
import type { UserScenario } from './user-scenario.ts';

/** The most rounds that a review spends on one case, unless the user asks for more. */
export const MAX_ROUNDS = 24;

/** A case with the number of rounds that it has had, and the number that it should get. */
export interface ScheduledCase {
  readonly reviewCase: ReviewCase;
  readonly failure?: LabFailure;
  readonly scenario?: UserScenario;
  /** Replaces the durations of the review, because a failover takes longer than they allow. */
  timing?: ReviewTiming;
  /** Set if an outage lasted until the repair, and the failure was therefore tried for a longer time. */
  longFailure?: LongFailureResult | undefined;
  unsearchedKeys?: FailureTrial['unsearchedKeys'];
  rounds: number;
  plannedRounds: number;
  predicted?: ConfirmedByPrediction | undefined;
  bootCheck?: BootCheck;
}

import type { LabFailure } from '../lab/failures.ts';
import type { BootCheck } from './boot-check.ts';
import type { ConfirmedByPrediction } from './judge.ts';
import type { ReviewCase } from './sample.ts';
import type { UserScenario } from './user-scenario.ts';

/** A case with the number of rounds that it has had, and the number that it should get. */
export interface ScheduledCase {
  readonly reviewCase: ReviewCase;
  readonly failure?: LabFailure;
  readonly scenario?: UserScenario;
  rounds: number;
  plannedRounds: number;
  predicted?: ConfirmedByPrediction | undefined;
  bootCheck?: BootCheck;
}

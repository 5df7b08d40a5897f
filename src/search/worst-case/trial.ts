import type { Plan } from '../../experiment/plan/plan.ts';
import type { SignalLog } from '../../results/check/bounds/signal-log.ts';
import { isUsable } from '../../results/check/is-usable.ts';
import type { RunTimes } from '../../results/check/log/run-times.ts';
import type { CheckOutcome, RunResult } from '../../results/check/result.ts';
import type { TrafficFrame } from './traffic.ts';

/** One run of the search. Disposing of it deletes its frames. */
export interface MomentTrial extends Disposable {
  readonly directory: string;
  readonly plan: Plan;
  /** The steps with the targets that the run chose. */
  readonly steps: Plan['steps'];
  readonly result: RunResult;
  readonly times: RunTimes;
  readonly signals: SignalLog;
  readonly noticeKeys: ReadonlySet<string | undefined>;
  readonly readFrames: () => Iterable<TrafficFrame>;
}

/** @param unchangedNs the time until which the run equals earlier runs. Its frames are needed only from then on. */
export type TrialRunner = (plan: Plan, unchangedNs: number) => Promise<MomentTrial>;

export interface SearchContext {
  readonly run: TrialRunner;
  /** The plan of a review has no checks, and one step, which stands for a permanent failure. */
  readonly isReview: boolean;
}

/** Returns true if the search can start from this run. */
export function isValid({ result }: MomentTrial): boolean {
  return result.endReason === 'completed' && isUsable(result.claims, 'failure');
}

export const SEVERITY: Readonly<Record<CheckOutcome, number>> = { pass: 0, inconclusive: 1, known: 2, fail: 1000 };

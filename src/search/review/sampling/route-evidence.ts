import { existsOn, type LabFailure } from '../lab/failures.ts';
import { getIndicatorKey } from '../lab/indicators.ts';
import type { ReviewRunner } from '../review-runner.ts';
import { listSides, type PerSide, type Side } from '../sides.ts';
import type { ValueDifference } from './judge.ts';
import type { LabExperiment } from './lab-experiment.ts';
import type { Sampler } from './sampler.ts';

/**
 * Tells whether a difference follows from the routing tables. Such a difference is due to chance only if the tables are,
 * and one short run of each side and round checks that for all failures.
 */
export class RouteEvidence {
  readonly #runner: ReviewRunner;
  readonly #sampler: Sampler;
  readonly #experiments: PerSide<LabExperiment>;
  readonly #results = new Map<number, Promise<boolean>>();

  constructor(runner: ReviewRunner, sampler: Sampler, experiments: PerSide<LabExperiment>) {
    this.#runner = runner;
    this.#sampler = sampler;
    this.#experiments = experiments;
  }

  /** Returns true if each difference is the loss of a flow that can cross the failure on that side only. */
  explains(failure: LabFailure | undefined, differences: readonly ValueDifference[]): boolean {
    if (failure === undefined || !existsOn(failure, 'old')) return false;
    const change = differences.some((each) => each.change !== 'better') ? 'worse' : 'better';
    if (!differences.some((each) => each.change === change && each.isEstimated !== true)) return false;
    const listAvoiding = (side: Side): ReadonlySet<string> =>
      new Set(this.#experiments[side]!.listExposedFlows(failure, 'not-seen').map(getIndicatorKey));
    const [before, after] = [listAvoiding('old'), listAvoiding('new')];
    return differences.every(({ of: { phase, indicator }, hasRisen, isSeparated, lowWorst }) => {
      if (phase !== 'failure' || indicator === undefined || !isSeparated || lowWorst !== 0) return false;
      const key = getIndicatorKey(indicator);
      return before.has(key) === hasRisen && after.has(key) !== hasRisen;
    });
  }

  /** Returns true if the flows of both sides have the paths of the survey in this round too. */
  holdsIn(round: number): Promise<boolean> {
    return this.#results.getOrInsertComputed(round, async () => {
      const results = listSides(this.#experiments).map(([side, experiment]) => {
        const draft = experiment.draft(undefined, this.#sampler.getOrigin(side, round), []);
        return this.#runner.run(side, { ...draft, recovery: '1s', isUrgent: true }, (run) =>
          experiment.hasSurveyedPaths(run),
        );
      });
      return (await Promise.all(results)).every(Boolean);
    });
  }
}

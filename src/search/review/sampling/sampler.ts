import type { ReviewRunner, ScenarioDraft } from '../review-runner.ts';
import type { Side } from '../sides.ts';
import type { CaseSample, ReviewCase, SampleOrigin } from './sample.ts';

export interface RoundOptions {
  readonly isUrgent?: boolean;
  /** Whether to use the moments of the first round instead of a search. */
  readonly keepsMoments?: boolean;
}

/** The seeds of one review do not overlap with those of a review with the next seed. */
const SEEDS_PER_REVIEW = 1000;

/**
 * Collects the samples of a review, with one run or one search for each. Each round has the next seed. All cases of a
 * round share the seed, so their runs are equal until the failure starts.
 */
export class Sampler {
  /** The number of samples so far, on all sides. */
  sampleCount = 0;
  readonly #runner: ReviewRunner;
  readonly #seeds: Readonly<Record<Side, number>>;

  constructor(runner: ReviewRunner, seeds: Readonly<Record<Side, number>>) {
    this.#runner = runner;
    this.#seeds = seeds;
  }

  getOrigin(side: Side, round: number): SampleOrigin {
    return { round, seed: getRoundSeed(this.#seeds[side], round) };
  }

  /** Adds one sample to each side of a case. */
  async takeRound(reviewCase: ReviewCase, round: number, { isUrgent, keepsMoments }: RoundOptions): Promise<void> {
    const pending = reviewCase.sides.map(async (side) => {
      const moment = keepsMoments === true ? reviewCase.samples[side][0]?.moment : undefined;
      const origin = { ...this.getOrigin(side, round), ...(moment && { moment }) };
      return [side, await this.#run(reviewCase, side, origin, { isUrgent })] as const;
    });
    for (const [side, sample] of await Promise.all(pending)) {
      reviewCase.samples[side].push(sample);
      reviewCase.samples[side].sort((a, b) => a.round - b.round);
      this.sampleCount += 1;
    }
  }

  /** Removes the samples of a case, which then starts again with the first round. */
  discard({ samples }: ReviewCase): void {
    this.sampleCount -= samples.old.splice(0).length + samples.new.splice(0).length;
  }

  /** Takes a sample again, without a checkpoint. The result is not added to the case. */
  repeatFromBoot(reviewCase: ReviewCase, side: Side, { round, seed, moment }: SampleOrigin): Promise<CaseSample> {
    return this.#run(reviewCase, side, { round, seed, moment }, { isUrgent: true, startsFromBoot: true });
  }

  async #run(
    reviewCase: ReviewCase,
    side: Side,
    origin: SampleOrigin,
    options: Pick<ScenarioDraft, 'isUrgent' | 'startsFromBoot'>,
  ): Promise<CaseSample> {
    const draft = { ...reviewCase.draftScenario(side, origin, []), ...options };
    return { ...origin, ...(await this.#runner.run(side, draft, (run) => reviewCase.readRun(side, run))) };
  }
}

/** The default review starts with the seed 1, which has the shortest lead-in. The review with the seed 0 takes its place. */
export function getRoundSeed(seed: number, round: number): number {
  if (seed === 1) return 1 + round;
  return Math.max(1, seed) * SEEDS_PER_REVIEW + round;
}

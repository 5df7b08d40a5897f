import { groupBy } from '../../collections/group-by.ts';
import { createRandomStream, uniform } from '../../fault/random.ts';
import { existsOn, type LabFailure } from '../lab/failures.ts';
import { getMomentMs, type ReviewTiming } from '../lab/timing.ts';
import type { ReviewRunner } from '../review-runner.ts';
import { listSides, mapSidesAsync, type PerSide, type Side } from '../sides.ts';
import type { LabExperiment } from './lab-experiment.ts';
import type { ReviewCase, SampleContent } from './sample.ts';

export interface FailureCase extends ReviewCase {
  readonly failure: LabFailure;
}

export interface SamplerInputs {
  readonly runner: ReviewRunner;
  readonly timing: ReviewTiming;
  readonly seeds: Readonly<Record<Side, number>>;
}

/** Starting a lab costs as much as a few failures. Longer runs would be hard to share among the cores. */
const MAX_FAILURES_PER_RUN = 14;
/** The seeds of one review do not overlap with those of a review with the next seed. */
const SEEDS_PER_REVIEW = 1000;

/** Collects the samples of a review. Each round has its own seed, so the samples of a case are independent. */
export class Sampler {
  /** The number of samples so far, on all sides. */
  sampleCount = 0;
  readonly #inputs: SamplerInputs;
  /** The failures after which a lab did not return to its initial state. */
  readonly #lastingFailures = new Set<LabFailure>();

  constructor(inputs: SamplerInputs) {
    this.#inputs = inputs;
  }

  getSeed(side: Side, round: number): number {
    return getRoundSeed(this.#inputs.seeds[side], round);
  }

  getMomentMs(id: string, round: number): number {
    return getMomentMs(this.#inputs.timing, this.#inputs.seeds.old, id, round);
  }

  add(reviewCase: ReviewCase, side: Side, round: number, { readings, problem }: SampleContent): void {
    const origin = { round, seed: this.getSeed(side, round), momentMs: this.getMomentMs(reviewCase.id, round) };
    reviewCase.samples[side].push({ ...origin, readings, ...(problem !== undefined && { problem }) });
    reviewCase.samples[side].sort((a, b) => a.round - b.round);
    this.sampleCount += 1;
  }

  /**
   * Takes one sample of each failure on each side. Several failures share a run, one after another, in an order that
   * changes with the round.
   */
  async sampleFailures(
    cases: readonly FailureCase[],
    round: number,
    experiments: PerSide<LabExperiment>,
  ): Promise<void> {
    const random = createRandomStream(this.#inputs.seeds.old, 'review', 'order', String(round));
    const shuffled = cases
      .map((each) => ({ each, rank: uniform(random) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ each }) => each);
    const groups = groupBy(shuffled, ({ id, failure }) =>
      this.#lastingFailures.has(failure) ? id : String(existsOn(failure, 'old')),
    );
    const chains = [...groups.values()].flatMap((group) => {
      const count = Math.ceil(group.length / MAX_FAILURES_PER_RUN);
      return Array.from({ length: count }, (_, i) => group.filter((_each, j) => j % count === i));
    });
    await Promise.all(chains.map((chain) => this.#runChain(chain, round, experiments)));
  }

  async #runChain(chain: readonly FailureCase[], round: number, experiments: PerSide<LabExperiment>): Promise<void> {
    const failures = chain.map(({ id, failure }) => ({ failure, momentMs: this.getMomentMs(id, round) }));
    const sides = listSides(experiments).filter(([side]) => chain.every(({ failure }) => existsOn(failure, side)));
    const results = await mapSidesAsync(Object.fromEntries(sides) as PerSide<LabExperiment>, (experiment, side) =>
      this.#inputs.runner.run(side, experiment.draft(failures, this.getSeed(side, round)), (run) =>
        experiment.readFailures(run, failures),
      ),
    );
    const repeated = chain.filter((each, index) => {
      const slots = listSides(results).map(([side, list]) => ({ side, slot: list[index] }));
      if (slots.some(({ slot }) => slot?.isRestored === false)) this.#lastingFailures.add(each.failure);
      if (slots.some(({ slot }) => slot === undefined)) return true;
      for (const { side, slot } of slots) if (slot !== undefined) this.add(each, side, round, slot);
      return false;
    });
    await Promise.all(repeated.map((each) => this.#runChain([each], round, experiments)));
  }
}

export function getRoundSeed(seed: number, round: number): number {
  return seed * SEEDS_PER_REVIEW + round;
}

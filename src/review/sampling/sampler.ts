import { groupBy } from '../../collections/group-by.ts';
import { createRandomStream, uniform } from '../../fault/random.ts';
import { existsOn, type LabFailure } from '../lab/failures.ts';
import { getMomentMs, type ReviewTiming } from '../lab/timing.ts';
import type { ReviewRunner } from '../review-runner.ts';
import { listSides, mapSidesAsync, type PerSide, type Side } from '../sides.ts';
import { judgeCase } from './judge.ts';
import type { LabExperiment, SlotResult } from './lab-experiment.ts';
import type { CaseSample, ReviewCase, SampleContent } from './sample.ts';

export interface FailureCase extends ReviewCase {
  readonly failure: LabFailure;
}

export interface SamplerInputs {
  readonly runner: ReviewRunner;
  readonly timing: ReviewTiming;
  readonly seeds: Readonly<Record<Side, number>>;
  readonly tolerance: number;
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
  /** The failures that get a run of their own, because they change the lab or depend on earlier failures. */
  readonly #isolated = new Set<LabFailure>();

  constructor(inputs: SamplerInputs) {
    this.#inputs = inputs;
  }

  getSeed(side: Side, round: number): number {
    return getRoundSeed(this.#inputs.seeds[side], round);
  }

  getMomentMs(id: string, round: number): number {
    return getMomentMs(this.#inputs.timing, this.#inputs.seeds.old, id, round);
  }

  add(reviewCase: ReviewCase, side: Side, round: number, { readings, estimates, problem }: SampleContent): void {
    const origin = { round, seed: this.getSeed(side, round), momentMs: this.getMomentMs(reviewCase.id, round) };
    reviewCase.samples[side].push({ ...origin, readings, estimates, problem });
    reviewCase.samples[side].sort((a, b) => a.round - b.round);
    this.sampleCount += 1;
  }

  /**
   * Takes one sample of each failure on each side. Several failures share a run, one after another, in an order that
   * changes with the round. Silent failures come first, because they leave the fewest traces.
   */
  async sampleFailures(
    cases: readonly FailureCase[],
    round: number,
    experiments: PerSide<LabExperiment>,
  ): Promise<void> {
    const random = createRandomStream(this.#inputs.seeds.old, 'review', 'order', String(round));
    const shuffled = cases
      .map((each) => ({ each, rank: uniform(random) + Number(!isSilent(each.failure)) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ each }) => each);
    const groups = groupBy(shuffled, ({ id, failure }) =>
      this.#isolated.has(failure) ? id : String(existsOn(failure, 'old')),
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
    const postponed: FailureCase[] = [];
    const alone: FailureCase[] = [];
    for (const [index, each] of chain.entries()) {
      const found = listSides(results).flatMap(([side, list]) => (list[index] ? [[side, list[index]] as const] : []));
      const slots: PerSide<SlotResult> = Object.fromEntries(found);
      const wasFresh = found.every(([, slot]) => slot.wasFresh);
      if (found.length < sides.length) postponed.push(each);
      else if (!wasFresh && !isUnremarkable(slots, this.#inputs.tolerance)) alone.push(each);
      else {
        for (const [side, slot] of found) this.add(each, side, round, slot);
        if (wasFresh && found.some(([, slot]) => !slot.isRestored)) this.#isolated.add(each.failure);
      }
    }
    for (const { failure } of alone) this.#isolated.add(failure);
    // Halving keeps the work low if every failure changes the lab.
    const half = Math.ceil(postponed.length / 2);
    const chains = [...alone.map((each) => [each]), postponed.slice(0, half), postponed.slice(half)];
    await Promise.all(
      chains.filter(({ length }) => length > 0).map((next) => this.#runChain(next, round, experiments)),
    );
  }
}

function isSilent({ parts }: LabFailure): boolean {
  return parts.every(({ kind }) => kind === 'black-hole');
}

/** Returns true if the sides agree, or if the only side had no outage. Any other result must come from a fresh lab. */
function isUnremarkable(slots: PerSide<SlotResult>, tolerance: number): boolean {
  const toSamples = (slot: SampleContent = { readings: new Map() }): CaseSample[] => [
    { ...slot, round: 0, seed: 0, momentMs: 0 },
  ];
  const samples = { old: toSamples(slots.old), new: toSamples(slots.new) };
  const { differences, gaps } = judgeCase(samples, { minSamples: 1, tolerance, maxPValue: 0 });
  return differences.length + gaps.length === 0;
}

export function getRoundSeed(seed: number, round: number): number {
  return seed * SEEDS_PER_REVIEW + round;
}

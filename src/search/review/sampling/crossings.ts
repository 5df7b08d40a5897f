import { minOf } from '../../../base/collections/lists.ts';
import { existsOn, type LabFailure } from '../lab/failures.ts';
import { listSides, type PerSide, type Side } from '../sides.ts';
import { getToleratedOutageMs } from './judge.ts';
import type { LabExperiment } from './lab-experiment.ts';
import type { CaseSample, ReviewCase } from './sample.ts';
import { MAX_ROUNDS, type ScheduledCase } from './scheduled-case.ts';

/**
 * With equal-cost paths, a hash can lead all flows past a link, and a sample then says nothing about its failure.
 * A silent failure always loses packets, so it shows in which rounds the link was used.
 */
export class Crossings {
  readonly #experiments: PerSide<LabExperiment>;
  readonly #hashesPerPair: number;

  /** @param hashesPerPair the number of flows between two endpoints that can take different paths */
  constructor(experiments: PerSide<LabExperiment>, hashesPerPair = 1) {
    this.#experiments = experiments;
    this.#hashesPerPair = hashesPerPair;
  }

  /** Returns the samples of the rounds in which no side has missed the failure. */
  listSamples({ failure, reviewCase: { samples } }: ScheduledCase): ReviewCase['samples'] {
    const missed = new Set(
      this.#listSidesToProve(failure).flatMap((side) =>
        samples[side].flatMap((sample) => (hasLoss(sample) ? [] : sample.round)),
      ),
    );
    const isKept = ({ round }: CaseSample): boolean => !missed.has(round);
    return { old: samples.old.filter(isKept), new: samples.new.filter(isKept) };
  }

  /** Takes rounds until one has not missed the failure. Returns false if it gives up. */
  async takeRounds(scheduled: ScheduledCase, takeRound: () => Promise<void>): Promise<boolean> {
    const { samples } = scheduled.reviewCase;
    const count = this.listSamples(scheduled).new.length;
    while (scheduled.rounds < MAX_ROUNDS) {
      await takeRound();
      if (this.listSamples(scheduled).new.length > count) return true;
      // Such runs can be expensive, and they are likely to repeat.
      if ([...samples.old, ...samples.new].some(({ problem }) => problem !== undefined)) break;
    }
    return false;
  }

  /** Returns true if the samples of a side cannot show that any flow has crossed the failure. */
  isMissed({ failure, reviewCase: { samples } }: ScheduledCase): boolean {
    return this.#listSidesToProve(failure).some((side) => samples[side].length > 0 && !samples[side].some(hasLoss));
  }

  /**
   * Gives the other failures enough rounds. They may lose no packet, but all cases of a round have the same paths, so
   * they can rely on the silent failures of their links. Without those, the flows get `MAX_ROUNDS` chances in total.
   */
  planRounds(cases: readonly ScheduledCase[]): void {
    const silent = cases.flatMap(({ failure, reviewCase }) => {
      const round = reviewCase.samples.new.find(hasLoss)?.round;
      return failure && isSilent(failure) ? { link: failure.parts[0]!.element, rounds: (round ?? 0) + 1 } : [];
    });
    const countRounds = (failure: LabFailure): number => {
      if (isSilent(failure) || !this.#isLeftToChance(failure, 'new')) return 1;
      const own = silent.filter(({ link }) =>
        failure.parts.some(
          ({ element }) => element === link || (element.type === 'node' && link.nodes.includes(element.name)),
        ),
      );
      if (own.length > 0) return minOf(own.map(({ rounds }) => rounds));
      const pairCount = this.#experiments.new!.listExposedFlows(failure, 'by-chance').length;
      return Math.ceil(MAX_ROUNDS / (pairCount * this.#hashesPerPair));
    };
    for (const each of cases)
      each.plannedRounds = Math.max(each.plannedRounds, each.failure ? countRounds(each.failure) : 1);
  }

  #listSidesToProve(failure: LabFailure | undefined): readonly Side[] {
    if (failure === undefined || !isSilent(failure)) return [];
    return listSides(this.#experiments).flatMap(([side]) =>
      existsOn(failure, side) && this.#isLeftToChance(failure, side) ? side : [],
    );
  }

  #isLeftToChance(failure: LabFailure, side: Side): boolean {
    const experiment = this.#experiments[side]!;
    return (
      experiment.listExposedFlows(failure, 'always').length === 0 &&
      experiment.listExposedFlows(failure, 'by-chance').length > 0
    );
  }
}

function isSilent({ parts }: LabFailure): boolean {
  return parts.length === 1 && parts[0]!.kind === 'black-hole';
}

function hasLoss({ readings }: CaseSample): boolean {
  return [...readings.values()].some(({ of: { phase, indicator, resolution }, value }) => {
    const leastMs = indicator?.backgroundRatio === undefined ? 0 : getToleratedOutageMs(resolution);
    const isTraffic = indicator?.type === 'traffic' && indicator.isBetweenRouters !== true;
    return phase === 'failure' && isTraffic && value !== null && value > leastMs;
  });
}

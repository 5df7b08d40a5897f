import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import type { FaultSpan } from '../fault.ts';
import { exponential, uniform } from '../random.ts';

/** The minimum length of a burst or gap. A shorter one would not be worth reconfiguring the link twice. */
const MIN_LENGTH_NS = 1000;

/**
 * Generates the loss bursts of a continuous-time Gilbert model within a time span. `model.mean` is the fraction of time
 * spent in bursts.
 * Burst lengths are exponentially distributed with mean `lengthNs`, and gaps with mean lengthNs * (1 - mean) / mean.
 * The span starts inside a burst with probability `model.mean`, so the expected loss is correct even for a short span.
 * The exponential distribution is memoryless, so the rest of that first burst has the same distribution as a new burst.
 */
export function generateBursts(
  model: { readonly mean: number; readonly lengthNs: number },
  { fromNs, toNs }: FaultSpan,
  random: RandomGenerator,
): readonly FaultSpan[] {
  const { mean: meanLossRatio, lengthNs } = model;
  if (meanLossRatio <= 0) return [];
  if (meanLossRatio >= 1) return [{ fromNs, toNs }];
  const gapNs = (lengthNs * (1 - meanLossRatio)) / meanLossRatio;
  const bursts: FaultSpan[] = [];
  let startNs = fromNs;
  let isInBurst = uniform(random) < meanLossRatio;
  while (startNs < toNs) {
    const length = Math.max(MIN_LENGTH_NS, Math.round(exponential(random, isInBurst ? lengthNs : gapNs)));
    const end = Math.min(toNs, startNs + length);
    if (isInBurst) bursts.push({ fromNs: startNs, toNs: end });
    startNs = end;
    isInBurst = !isInBurst;
  }
  return bursts;
}

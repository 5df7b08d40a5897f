import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import type { FaultSpan } from '../fault.ts';
import { exponential, uniform } from '../random.ts';

/** Shorter gaps and bursts are not worth two state changes. */
const MIN_LENGTH_NS = 1000;

/**
 * Generates the bursts of a continuous-time Gilbert model within a span. Burst lengths are exponential with mean
 * `lengthNs`, and gaps are exponential with mean lengthNs * (1 - mean) / mean. The span starts inside a burst with
 * probability `mean`, so the expected fraction of time in bursts is `mean` even for a short span. The exponential
 * distribution is memoryless, so the rest of that first burst is distributed like a new one.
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
    const length = Math.max(
      MIN_LENGTH_NS,
      Math.round(exponential(random, isInBurst ? lengthNs : gapNs)),
    );
    const end = Math.min(toNs, startNs + length);
    if (isInBurst) bursts.push({ fromNs: startNs, toNs: end });
    startNs = end;
    isInBurst = !isInBurst;
  }
  return bursts;
}

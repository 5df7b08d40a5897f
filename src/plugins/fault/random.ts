import { createHash } from 'node:crypto';
import { xoroshiro128plusFromState } from 'pure-rand/generator/xoroshiro128plus';
import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';

/**
 * Returns an independent random number generator for each name. Adding or removing one fault therefore does not change
 * the random numbers of other faults. The same seed and name give the same sequence on every machine.
 */
export function createRandomStream(seed: number, ...name: readonly string[]): RandomGenerator {
  const digest = createHash('sha256')
    .update(JSON.stringify([seed, ...name]))
    .digest();
  return xoroshiro128plusFromState([0, 4, 8, 12].map((offset) => digest.readInt32LE(offset)));
}

/** Returns a uniform number in [0, 1) with 53 random bits. */
export function uniform(random: RandomGenerator): number {
  const high = random.next() >>> 5;
  const low = random.next() >>> 6;
  return (high * 2 ** 26 + low) / 2 ** 53;
}

/** Returns an exponentially distributed number with the given mean. */
export function exponential(random: RandomGenerator, mean: number): number {
  return -Math.log(1 - uniform(random)) * mean;
}

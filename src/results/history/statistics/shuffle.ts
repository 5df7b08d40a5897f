import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plusFromState } from 'pure-rand/generator/xoroshiro128plus';
import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';

/**
 * The seed, taken from the hexadecimal digits of pi. A seed with few set bits would make the first numbers poorly
 * distributed.
 */
const SEED_STATE = [0x243f6a88, 0x85a308d3, 0x13198a2e, 0x03707344];

/** Returns a generator with a fixed seed, so that the same data always gives the same p-value. */
export function createFixedRandom(): RandomGenerator {
  return xoroshiro128plusFromState(SEED_STATE.map((word) => word | 0));
}

/** Returns a deterministic function that shuffles in place. */
export function createFixedShuffle(): (values: Float64Array) => void {
  const random = createFixedRandom();
  return (values) => {
    for (let last = values.length - 1; last > 0; last--) {
      const other = uniformInt(random, 0, last);
      const value = values[last] ?? NaN;
      values[last] = values[other] ?? NaN;
      values[other] = value;
    }
  };
}

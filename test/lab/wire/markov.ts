/**
 * A Markov chain that steps once per frame. It has the transition probabilities from each state, and whether each state
 * loses the frame.
 */
export interface LossChain {
  readonly next: readonly (readonly number[])[];
  readonly lost: readonly boolean[];
}

export const bernoulli = (p: number): LossChain => ({
  next: [
    [1 - p, p],
    [1 - p, p],
  ],
  lost: [false, true],
});

/**
 * Models `loss gemodel p r 1-h 1-k` of tc-netem(8) with four states: good or bad, each with the frame passed or lost.
 * The chain moves first, and the new state decides whether the frame is lost.
 */
export function gilbertElliott(p: number, r: number, lossBad: number, lossGood: number): LossChain {
  const from = (bad: number): readonly number[] => [
    (1 - bad) * (1 - lossGood),
    (1 - bad) * lossGood,
    bad * (1 - lossBad),
    bad * lossBad,
  ];
  return {
    next: [from(p), from(p), from(1 - r), from(1 - r)],
    lost: [false, true, false, true],
  };
}

/**
 * Models `loss state` of tc-netem(8), with states 1 to 4. See S. Salsano et al., "Definition of a general and intuitive
 * loss model".
 */
export function fourState(parameters: {
  readonly p13: number;
  readonly p31: number;
  readonly p32: number;
  readonly p23: number;
  readonly p14: number;
}): LossChain {
  const { p13, p31, p32, p23, p14 } = parameters;
  return {
    next: [
      [1 - p13 - p14, 0, p13, p14],
      [0, 1 - p23, p23, 0],
      [p31, p32, 1 - p31 - p32, 0],
      [1, 0, 0, 0],
    ],
    lost: [false, false, true, true],
  };
}

function advanceChain(distribution: readonly number[], { next }: LossChain): number[] {
  return distribution.map((_, to) =>
    distribution.reduce((sum, probability, from) => sum + probability * (next[from]?.[to] ?? 0), 0),
  );
}

const ITERATIONS = 2000;

function stationaryDistribution(chain: LossChain): readonly number[] {
  let distribution: readonly number[] = chain.lost.map((_, state) => (state === 0 ? 1 : 0));
  for (let k = 0; k < ITERATIONS; k++) distribution = advanceChain(distribution, chain);
  return distribution;
}

const lossProbability = (distribution: readonly number[], { lost }: LossChain): number =>
  distribution.reduce((sum, probability, state) => sum + (lost[state] === true ? probability : 0), 0);

/** Returns the loss ratio, and its standard error over `n` consecutive frames. */
export function meanAndError(chain: LossChain, n: number): { mean: number; error: number } {
  const steadyState = stationaryDistribution(chain);
  const mean = lossProbability(steadyState, chain);
  // Sum the autocovariances by following the lost states for k steps.
  let lostDistribution: readonly number[] = steadyState.map((probability, state) =>
    chain.lost[state] === true ? probability : 0,
  );
  let variance = mean * (1 - mean);
  for (let k = 1; k < ITERATIONS; k++) {
    lostDistribution = advanceChain(lostDistribution, chain);
    variance += 2 * (lossProbability(lostDistribution, chain) - mean * mean);
  }
  return { mean, error: Math.sqrt(variance / n) };
}

/** Returns the probabilities of runs of 1, 2, ... consecutive lost frames, or of passed frames. */
export function runLengths(chain: LossChain, lost: boolean, maxLength = 400): readonly number[] {
  const restrictToRunStates = (distribution: readonly number[]): number[] =>
    distribution.map((probability, state) => (chain.lost[state] === lost ? probability : 0));
  const sum = (distribution: readonly number[]): number =>
    distribution.reduce((all, probability) => all + probability, 0);
  const otherStates = stationaryDistribution(chain).map((probability, state) =>
    chain.lost[state] === lost ? 0 : probability,
  );
  let distribution = restrictToRunStates(advanceChain(otherStates, chain));
  const starts = sum(distribution);
  const lengths: number[] = [];
  for (let k = 0; k < maxLength; k++) {
    const continuing = restrictToRunStates(advanceChain(distribution, chain));
    lengths.push((sum(distribution) - sum(continuing)) / starts);
    distribution = continuing;
  }
  return lengths;
}

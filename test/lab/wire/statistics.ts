import assert from 'node:assert/strict';
import { meanAndError, runLengths, type LossChain } from './markov.ts';

/** A two-sided significance level of 2 in a million, because each build of the engine or kernel draws a new sample. */
const Z_CRITICAL = 4.75;
/** The usual minimum for a chi-square test. */
const MIN_EXPECTED_PER_BIN = 5;

/**
 * Checks the loss ratio and the run lengths against the chain. In the string, 'x' is a lost frame and '.' a delivered
 * one.
 */
export function assertLosses(outcomes: string, chain: LossChain): void {
  const { mean, error } = meanAndError(chain, outcomes.length);
  const ratio = outcomes.replaceAll('.', '').length / outcomes.length;
  const text = `${ratio} lost, expected ${mean.toFixed(4)} ± ${(Z_CRITICAL * error).toFixed(4)}`;
  assert.ok(Math.abs(ratio - mean) < Z_CRITICAL * error, text);
  // The first and last runs are incomplete.
  const runs = (outcomes.match(/x+|\.+/g) ?? []).slice(1, -1);
  for (const outcome of ['x', '.']) {
    const lengths = runs.filter((run) => run.startsWith(outcome)).map((run) => run.length);
    assertDistribution(lengths, runLengths(chain, outcome === 'x'), `runs of ${outcome}`);
  }
}

/** Runs a chi-square test of the observed values 1, 2, ... against their probabilities. Rare values share a bin. */
function assertDistribution(observed: readonly number[], probabilities: readonly number[], label: string): void {
  const bins: { from: number; to: number; expected: number }[] = [];
  let bin = { from: 1, to: 1, expected: 0 };
  let remaining = observed.length;
  for (const [index, probability] of probabilities.entries()) {
    bin = { ...bin, to: index + 1, expected: bin.expected + probability * observed.length };
    if (bin.expected < MIN_EXPECTED_PER_BIN) continue;
    bins.push(bin);
    remaining -= bin.expected;
    bin = { from: index + 2, to: index + 2, expected: 0 };
    if (remaining < 2 * MIN_EXPECTED_PER_BIN) break;
  }
  bins.push({ from: bin.from, to: Infinity, expected: remaining });
  assert.ok(bins.length > 2 && remaining > 0, `${label}: ${observed.length} samples are too few`);
  const chiSquare = bins.reduce((sum, { from, to, expected }) => {
    const count = observed.filter((value) => value >= from && value <= to).length;
    return sum + (count - expected) ** 2 / expected;
  }, 0);
  const critical = chiSquareCritical(bins.length - 1);
  assert.ok(chiSquare < critical, `${label}: chi-square is ${chiSquare} for ${bins.length} bins, limit ${critical}`);
}

/** Returns the chi-square critical value for a significance level of 1 in a million (Wilson and Hilferty 1931). */
function chiSquareCritical(degreesOfFreedom: number): number {
  const h = 2 / (9 * degreesOfFreedom);
  return degreesOfFreedom * (1 - h + Z_CRITICAL * Math.sqrt(h)) ** 3;
}

/** The tolerance relative to the theoretical mean or quantile. */
const MAX_RELATIVE_ERROR = 0.01;

/** Checks that the mean and the 5% to 95% quantiles are within 1% of theory, and runs a Kolmogorov-Smirnov test. */
export function assertDelays(delays: readonly number[], quantile: (ratio: number) => number): void {
  const sorted = delays.toSorted((a, b) => a - b);
  const n = sorted.length;
  const theory = Array.from(sorted, (_, k) => quantile((k + 0.5) / n));
  const mean = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0) / n;
  const assertNear = (actual: number, expected: number, label: string): void => {
    assert.ok(Math.abs(actual / expected - 1) < MAX_RELATIVE_ERROR, `${label}: ${actual}, expected ${expected}`);
  };
  assertNear(mean(sorted), mean(theory), 'mean');
  for (let percent = 5; percent <= 95; percent += 5) {
    const k = Math.floor((percent / 100) * n);
    assertNear(sorted[k] ?? NaN, theory[k] ?? NaN, `${percent} %`);
  }
  // Find the largest distance between the two distribution functions, which both have steps of 1 / n.
  let below = 0;
  let distance = 0;
  for (const [k, delay] of sorted.entries()) {
    while (below < n && (theory[below] ?? Infinity) <= delay) below++;
    distance = Math.max(distance, Math.abs(below - k) / n);
  }
  // The Kolmogorov critical value for 2 in a million, plus one step.
  assert.ok(distance < 2.63 / Math.sqrt(n) + 1 / n, `distance ${distance} of ${n}`);
}

/** A netem table spans at most four jitters, because it has 16 bits and 8192 equals one jitter. */
const clamp = (x: number): number => Math.max(-4, Math.min(32767 / 8192, x));

/** The quantile functions of tc-netem(8) for a jitter of 1. */
export const JITTER_QUANTILES = {
  uniform: (u: number): number => 2 * u - 1,
  normal: (u: number): number => clamp(normalQuantile(u)),
  // As in iproute2's pareto.c: shape 3, minus its mean, times 4/3.
  pareto: (u: number): number => clamp((4 / 3) * ((1 - u) ** (-1 / 3) - 1.5)),
  // As in paretonormal.c: one quarter normal and three quarters pareto.
  paretonormal: (u: number): number => JITTER_QUANTILES.normal(u) / 4 + (3 / 4) * JITTER_QUANTILES.pareto(u),
  /** The sum of two uniform jitters. */
  triangular: (u: number): number => (u < 0.5 ? 2 * Math.sqrt(2 * u) - 2 : 2 - 2 * Math.sqrt(2 - 2 * u)),
} as const;

/** These jitters are small enough that 1% of each quantile is five standard errors for 10,000 packets. */
export const JITTERS_NS = {
  uniform: 150e3,
  normal: 75e3,
  pareto: 40e3,
  paretonormal: 40e3,
  triangular: 100e3,
} as const;

/** Uses bisection of the CDF, which is slow but independent of the code that builds the tables. */
function normalQuantile(u: number): number {
  let [low, high] = [-8, 8];
  for (let k = 0; k < 60; k++) {
    const middle = (low + high) / 2;
    if (normalCdf(middle) < u) low = middle;
    else high = middle;
  }
  return (low + high) / 2;
}

/** Uses a Taylor series around 0 (Marsaglia 2004). */
function normalCdf(x: number): number {
  let term = x;
  let sum = x;
  for (let k = 3; Math.abs(term) > 1e-17; k += 2) {
    term *= (x * x) / k;
    sum += term;
  }
  return 0.5 + (sum * Math.exp((-x * x) / 2)) / Math.sqrt(2 * Math.PI);
}

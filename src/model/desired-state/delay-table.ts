import { sumBy } from '../../base/collections/lists.ts';
import { getOrCreate } from '../../base/collections/maps.ts';
import type { DelayDistribution } from './desired-effect.ts';

/**
 * Builds netem delay distributions. A distribution is a table of 16-bit values, and a frame's delay is mean + jitter *
 * t / 8192 for a random entry t (`tabledist` in sch_netem.c). These tables are sorted, so they are lists of quantiles.
 * A table is loaded with every change, because netem would otherwise keep the old one and cannot clear it.
 */

/** NETEM_DIST_SCALE. This table value means a deviation of exactly the configured jitter. */
export const TABLE_SCALE = 8192;
const MAX_TABLE_VALUE = 32767;
const MIN_TABLE_VALUE = -32768;
/** The same length as iproute2's tables. NETEM_DIST_MAX is 16384. */
export const TABLE_LENGTH = 4096;

/** One source of jitter, with its magnitude and distribution. */
export interface JitterPart {
  readonly jitterNs: number;
  readonly distribution: DelayDistribution;
  /** Limits the deviation toward shorter delays. */
  readonly maxEarlyNs?: number;
}

export interface DelayTable {
  /** The value for netem's jitter parameter. */
  readonly jitterNs: number;
  readonly table: Int16Array;
}

/**
 * Evaluates the quantile function for jitter 1, at (k + 0.5) / TABLE_LENGTH or at the point that iproute2 uses. The
 * uniform distribution spans ±1.
 * The others follow iproute2, so that results are comparable with tc: normal.c, pareto.c (shape 3, centered, times 4/3)
 * and paretonormal.c (one quarter normal, three quarters pareto).
 */
function quantile(distribution: DelayDistribution, k: number): number {
  switch (distribution) {
    case 'uniform':
      return (2 * (k + 0.5)) / TABLE_LENGTH - 1;
    case 'normal':
      return inverseNormal((4 * k + 0.5) / (4 * TABLE_LENGTH));
    case 'pareto':
      return (((TABLE_LENGTH - k) / TABLE_LENGTH) ** (-1 / 3) - 1.5) * (4 / 3);
    case 'paretonormal':
      return (quantile('normal', k) + 3 * Math.min(quantile('pareto', k), MAX_TABLE_VALUE / TABLE_SCALE)) / 4;
    default:
      return distribution satisfies never;
  }
}

/** Clamps a table value to netem's range of ±4 times the jitter, as iproute2's tables do. */
function clampTableValue(t: number): number {
  return Math.max(MIN_TABLE_VALUE, Math.min(MAX_TABLE_VALUE, Math.round(t)));
}

const unitTables = new Map<DelayDistribution, Float64Array>();

/** Returns the distribution for jitter 1, in ascending order. */
function unitTable(distribution: DelayDistribution): Float64Array {
  const clampedQuantile = (k: number): number => clampTableValue(quantile(distribution, k) * TABLE_SCALE) / TABLE_SCALE;
  return getOrCreate(unitTables, distribution, () =>
    Float64Array.from({ length: TABLE_LENGTH }, (_, k) => clampedQuantile(k)),
  );
}

/**
 * Builds one table for the sum of independent jitters, by convolution. Correlation is not supported, because netem uses
 * the low bits of its correlated number (`rnd % size`), which are practically independent.
 */
export function buildDelayTable(parts: readonly JitterPart[]): DelayTable {
  const effective = parts.filter((part) => part.jitterNs > 0);
  const [firstPart] = effective;
  if (firstPart === undefined) return { jitterNs: 0, table: new Int16Array(0) };
  const deviations = effective.length === 1 ? scaledTable(firstPart) : convolve(effective);
  // A table spans ±4 jitters, but the sum of two clamped tails can reach further. The jitter is then scaled up.
  const widest = Math.max(-(deviations[0] ?? 0) / -MIN_TABLE_VALUE, (deviations.at(-1) ?? 0) / MAX_TABLE_VALUE);
  const rootSumOfSquares = Math.sqrt(sumBy(effective, (part) => part.jitterNs ** 2));
  const jitterNs = Math.ceil(Math.max(rootSumOfSquares, widest * TABLE_SCALE));
  return { jitterNs, table: Int16Array.from(deviations, (ns) => clampTableValue((ns / jitterNs) * TABLE_SCALE)) };
}

function scaledTable(part: JitterPart): Float64Array {
  return unitTable(part.distribution).map((t) => Math.max(t * part.jitterNs, -(part.maxEarlyNs ?? Infinity)));
}

/** The number of grid cells across the whole range of a convolution. */
const GRID_CELLS = 16384;
/** The number of quantiles of the second distribution that are added to each cell of the first. */
const CONVOLUTION_STEPS = 1024;

/** Returns the quantiles of the sum in nanoseconds, computed on a grid of `GRID_CELLS` cells. */
function convolve(parts: readonly JitterPart[]): Float64Array {
  const tables = parts.map(scaledTable);
  const low = sumBy(tables, (table) => table[0] ?? 0);
  const high = sumBy(tables, (table) => table.at(-1) ?? 0);
  const cellWidthNs = (high - low) / (GRID_CELLS - 1);
  let density: Float64Array = Float64Array.of(1);
  for (const table of tables) {
    const next = new Float64Array(GRID_CELLS);
    for (let s = 0; s < CONVOLUTION_STEPS; s++) {
      const offset =
        (interpolate(table, ((s + 0.5) * TABLE_LENGTH) / CONVOLUTION_STEPS - 0.5) - (table[0] ?? 0)) / cellWidthNs;
      const whole = Math.floor(offset);
      const part = offset - whole;
      for (let i = 0; i < density.length; i++) {
        const weight = density[i]! / CONVOLUTION_STEPS;
        if (weight === 0) continue;
        next[Math.min(GRID_CELLS - 1, i + whole)]! += weight * (1 - part);
        next[Math.min(GRID_CELLS - 1, i + whole + 1)]! += weight * part;
      }
    }
    density = next;
  }
  return densityToQuantiles(density, low, cellWidthNs);
}

function densityToQuantiles(density: Float64Array, low: number, cellWidthNs: number): Float64Array {
  const table = new Float64Array(TABLE_LENGTH);
  let cumulativeProbability = 0;
  let i = 0;
  for (let k = 0; k < TABLE_LENGTH; k++) {
    const probability = (k + 0.5) / TABLE_LENGTH;
    while (i < density.length - 1 && cumulativeProbability + density[i]! < probability)
      cumulativeProbability += density[i++]!;
    const fraction = density[i]! > 0 ? (probability - cumulativeProbability) / density[i]! : 0.5;
    // A cell's weight is centered on its grid point.
    table[k] = low + (i + Math.min(1, fraction) - 0.5) * cellWidthNs;
  }
  return table;
}

/** Returns the value at a fractional rank. */
function interpolate(table: Float64Array, rank: number): number {
  const low = Math.max(0, Math.min(table.length - 1, Math.floor(rank)));
  const high = Math.min(table.length - 1, low + 1);
  const fraction = Math.max(0, Math.min(1, rank - low));
  return table[low]! * (1 - fraction) + table[high]! * fraction;
}

/**
 * Returns a quantile of the standard normal distribution, with algorithm AS 241 (Wichura 1988). PPND7 gives seven
 * digits, and 16 bits need five.
 */
function inverseNormal(p: number): number {
  const q = p - 0.5;
  if (Math.abs(q) <= 0.425) {
    const r = 0.180625 - q * q;
    return (
      (q * (((59.10937472 * r + 159.29113202) * r + 50.434271938) * r + 3.3871327179)) /
      (((67.1875636 * r + 78.757757664) * r + 17.895169469) * r + 1)
    );
  }
  const r = Math.sqrt(-Math.log(Math.min(p, 1 - p)));
  const tail =
    r <= 5
      ? evaluateRational(r - 1.6, [1.4234372777, 2.75681539, 1.3067284816, 0.17023821103], [1, 0.7370016425, 0.12021132975]) // prettier-ignore
      : evaluateRational(r - 5, [6.657905115, 3.081226386, 0.42868294337, 0.017337203997], [1, 0.24197894225, 0.012258202635]); // prettier-ignore
  return q < 0 ? -tail : tail;
}

function evaluateRational(x: number, numerator: readonly number[], denominator: readonly number[]): number {
  const value = (factors: readonly number[]): number => factors.reduceRight((sum, factor) => sum * x + factor, 0);
  return value(numerator) / value(denominator);
}

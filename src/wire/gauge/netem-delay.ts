import { firstWhere } from '../../first-where.ts';
import { TABLE_SCALE, type JitterPart } from '../../want/delay-table.ts';
import type { Netem } from '../../want/direction-state.ts';
import { jitterTable } from '../queue/netem-options.ts';

/** For how long a netem holds a frame that nothing else holds up: what the distribution of it is expected to be. */
export interface NetemDelay {
  readonly meanNs: number;
  readonly varianceNs2: number;
  /** all but one frame in a thousand are held for longer */
  readonly leastNs: number;
  readonly mostNs: number;
}

const RARE = 0.001;

/** netem's table is a list of quantiles; a delay below zero is none (sch_netem.c). */
export function netemDelay({ delayNs, jitters }: Pick<Netem, 'delayNs' | 'jitters'>): NetemDelay {
  const { jitterNs, table } = jitterTable(jitters);
  if (table.length === 0) {
    return { meanNs: delayNs, varianceNs2: 0, leastNs: delayNs, mostNs: delayNs };
  }
  let sum = 0;
  let squares = 0;
  for (const t of table) {
    const ns = Math.max(0, delayNs + (jitterNs * t) / TABLE_SCALE);
    sum += ns - delayNs;
    squares += (ns - delayNs) ** 2;
  }
  const mean = sum / table.length;
  const at = (rank: number): number =>
    Math.max(0, delayNs + (jitterNs * (table[Math.floor(rank)] ?? 0)) / TABLE_SCALE);
  return {
    meanNs: delayNs + mean,
    varianceNs2: squares / table.length - mean ** 2,
    leastNs: at(table.length * RARE),
    mostNs: at(table.length - 1),
  };
}

/** The delay of a frame that leaves no earlier than the one before it. */
export interface HeldDelay {
  readonly meanNs: number;
  readonly varianceNs2: number;
  /** with this probability it leaves by its own time: by so much a delay that is longer shows */
  readonly free: number;
}

/** What is expected of a frame that cannot leave before `heldNs` after it has entered. */
export function heldDelay(netem: Pick<Netem, 'delayNs' | 'jitters'>, heldNs: number): HeldDelay {
  const { delayNs, jitters } = netem;
  const { jitterNs, table } = jitterTable(jitters);
  if (table.length === 0) {
    return { meanNs: Math.max(delayNs, heldNs), varianceNs2: 0, free: delayNs > heldNs ? 1 : 0 };
  }
  const n = table.length;
  // a frame's own delay is longer by a + b t, where it is longer: from one place of the table (quantiles) to its end
  const [a, b] = [delayNs - heldNs, jitterNs / TABLE_SCALE];
  const first = firstWhere(table, (quantile) => a + b * quantile > 0);
  const free = n - first;
  const { ofValues, ofSquares } = sumsOf(table);
  const [values, squares] = [ofValues[first] ?? 0, ofSquares[first] ?? 0];
  const mean = (free * a + b * values) / n;
  const meanOfSquares = (free * a ** 2 + 2 * a * b * values + b ** 2 * squares) / n;
  return { meanNs: heldNs + mean, varianceNs2: meanOfSquares - mean ** 2, free: free / n };
}

interface Sums {
  readonly ofValues: Float64Array;
  readonly ofSquares: Float64Array;
}

const known = new WeakMap<Int16Array, Sums>();

/** From each place of a table to its end. */
function sumsOf(table: Int16Array): Sums {
  let sums = known.get(table);
  if (sums !== undefined) return sums;
  sums = {
    ofValues: new Float64Array(table.length + 1),
    ofSquares: new Float64Array(table.length + 1),
  };
  for (let k = table.length - 1; k >= 0; k--) {
    const t = table[k] ?? 0;
    sums.ofValues[k] = t + (sums.ofValues[k + 1] ?? 0);
    sums.ofSquares[k] = t ** 2 + (sums.ofSquares[k + 1] ?? 0);
  }
  known.set(table, sums);
  return sums;
}

/** One after the other, independent of each other. */
export function inARow(a: NetemDelay, b: NetemDelay): NetemDelay {
  return {
    meanNs: a.meanNs + b.meanNs,
    varianceNs2: a.varianceNs2 + b.varianceNs2,
    leastNs: a.leastNs + b.leastNs,
    mostNs: a.mostNs + b.mostNs,
  };
}

/** What one source of jitter adds to the variance. */
export function varianceOf(part: JitterPart): number {
  return netemDelay({ delayNs: 1e15, jitters: [part] }).varianceNs2;
}

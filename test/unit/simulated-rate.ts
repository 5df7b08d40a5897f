import assert from 'node:assert/strict';

export const SEED = Number(process.env.CHAOS_TEST_SEED ?? 1);

/** `CHAOS_TEST_SEEDS=2000` runs that many trials, and prints each measured rate. */
export function countTrials(quickCount: number): number {
  return Math.max(quickCount, Number(process.env.CHAOS_TEST_SEEDS ?? 0));
}

/** Fails if `isError` returns true so often that the stated rate would cause this in fewer than one of 1,000 tests. */
export async function assertRateAtMost(rate: number, trials: number, isError: (trial: number) => unknown) {
  let errors = 0;
  for (let trial = 0; trial < trials; trial++) if (await isError(trial)) errors++;
  const result = `${errors} errors in ${trials} trials (${((100 * errors) / trials).toFixed(1)} %)`;
  if (process.env.CHAOS_TEST_SEEDS !== undefined) console.log(`      ${result}`);
  let [logProbability, probabilityOfFewer] = [trials * Math.log(1 - rate), 0];
  for (let count = 0; count < errors; count++) {
    probabilityOfFewer += Math.exp(logProbability);
    logProbability += Math.log(((trials - count) * rate) / ((count + 1) * (1 - rate)));
  }
  assert.ok(probabilityOfFewer < 0.999, `${result}, but the stated rate is ${100 * rate} %`);
}

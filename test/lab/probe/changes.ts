import type { ChaosRun } from '../run/chaos-run.ts';

/** The values that a signal took in the first run, each with the second from which it held. */
export function changesOf(run: ChaosRun, signal: string): { value: unknown; fromS: number }[] {
  return run.logs[0]
    .split('\n')
    .filter((line) => line.includes(`"type":"signal","signal":${JSON.stringify(signal)}`))
    .map((line) => JSON.parse(line))
    .map(({ value, t, since = t }) => ({ value, fromS: since / 1e9 }));
}

export function valuesOf(run: ChaosRun, signal: string): unknown[] {
  return changesOf(run, signal).map(({ value }) => value);
}

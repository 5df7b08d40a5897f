import type { ChaosRunResult } from '../run/chaos-run.ts';

/** Returns the values of a signal in the first run, each with its start time in seconds. */
export function readSignalChanges(run: ChaosRunResult, signal: string): { value: unknown; fromS: number }[] {
  return run.logs[0]
    .split('\n')
    .filter((line) => line.includes(`"type":"signal","signal":${JSON.stringify(signal)}`))
    .map((line) => JSON.parse(line))
    .map(({ value, t, since = t }) => ({ value, fromS: since / 1e9 }));
}

export function readSignalValues(run: ChaosRunResult, signal: string): unknown[] {
  return readSignalChanges(run, signal).map(({ value }) => value);
}

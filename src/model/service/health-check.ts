import type { HealthCheck } from '../topology/topology.ts';

/** Docker's defaults (moby, daemon/health.go). */
export const HEALTH_CHECK_DEFAULTS = { argv: [], intervalS: 30, timeoutS: 30, retries: 3, startPeriodS: 0 } as const;
export const DEFAULT_START_INTERVAL_S = 5;

type HealthCheckTiming = Omit<HealthCheck, 'argv'>;

/** Converts Docker's `test` list to a command. It is empty for NONE, and undefined if the list is invalid. */
export function parseHealthTest([form, ...words]: readonly string[]): readonly string[] | undefined {
  if (form === 'NONE') return [];
  // Docker does not use the image's SHELL here.
  if (form === 'CMD-SHELL') return ['/bin/sh', '-c', words.join(' ')];
  return form === 'CMD' && words.length > 0 ? words : undefined;
}

/** As in Docker, zero means that a value is inherited from the image, or else from the defaults. */
export function omitInheritedTiming(timing: HealthCheckTiming): Partial<HealthCheckTiming> {
  return Object.fromEntries(Object.entries(timing).filter(([, value]) => value > 0));
}

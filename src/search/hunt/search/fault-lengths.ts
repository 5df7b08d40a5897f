import type { HuntLimits } from '../../../experiment/plan/plan-hunt.ts';
import { getKindUsage } from './fault-options.ts';
import type { LabTimers } from './lab-timers.ts';

/**
 * The length of a fault, relative to the lab's timers.
 * - instant: so brief that a daemon can read its start and its end together
 * - short: over before the lab can fail over
 * - long: lasts until the lab has failed over
 * - refresh: starts after one refresh of the slowest state, such as OSPF LSAs, and lasts beyond the next one
 * - expiry: lasts until that state has expired
 */
export type FaultLength = 'instant' | 'short' | 'long' | 'refresh' | 'expiry';

type Priorities = Readonly<Partial<Record<FaultLength, number>>>;

/**
 * How likely each fault is to show a bug. A short fault matters if the lab notices it at once, and a silent fault
 * matters if it lasts. Crashes and stalls run the most recovery code.
 */
const PRIORITIES_BY_KIND: Readonly<Record<string, Priorities>> = {
  kill: { short: 6, long: 4, refresh: 1.5, expiry: 1 },
  restart: { short: 4.5 },
  pause: { short: 1.2, long: 5 },
  'node-stop': { short: 4, long: 4, refresh: 8, expiry: 2 },
  'node-pause': { short: 0.8, long: 2.5 },
  'carrier-loss': { instant: 4, short: 4.5, long: 3 },
  'admin-down': { instant: 3, short: 3.5, long: 2 },
  'black-hole': { short: 1.2, long: 4.5, refresh: 1.5, expiry: 1 },
  partition: { short: 1, long: 4 },
  'bgp-reset': { short: 4.5 },
  impair: { short: 0.8, long: 2.5 },
  drop: { long: 2.5 },
  refuse: { long: 2.5 },
  // The author of the scenario has written these faults for this lab.
  config: { short: 5, long: 4 },
  exec: { short: 5, long: 4 },
  move: { long: 4 },
  route: { short: 4, long: 4 },
};

/** The lab notices these faults only when a timer expires. */
const SILENT_KINDS: readonly string[] = ['pause', 'node-pause', 'black-hole', 'partition', 'impair', 'refuse'];
const BLIP_MS = 200;
/** The shrinker leaves this time as it is, and runs that start their faults at the same time share a checkpoint. */
const START_MS = 1000;

/** Returns the lengths that suit a kind of fault, with their priorities. */
export function listLengths(kind: string): readonly (readonly [FaultLength, number])[] {
  return Object.entries(PRIORITIES_BY_KIND[kind] ?? { long: 1.5 }) as [FaultLength, number][];
}

export function isSlow(length: FaultLength): length is 'refresh' | 'expiry' {
  return length === 'refresh' || length === 'expiry';
}

export function isSilent(kind: string): boolean {
  return SILENT_KINDS.includes(kind);
}

/** Returns the times of a single fault, or undefined if the limits do not allow this length. */
export function getFaultTimes(
  kind: string,
  length: FaultLength,
  { failoverMs, refreshMs }: LabTimers,
  limits: HuntLimits,
): { readonly atMs: number; readonly forMs: number } | undefined {
  const atMs = length === 'refresh' ? refreshMs : Math.min(START_MS, Math.floor(limits.longestScheduleMs / 4));
  const longestMs = Math.min(limits.longestFaultMs, limits.longestScheduleMs - atMs);
  if (!isSlow(length)) {
    const wantedMs = { instant: 1, short: isSilent(kind) ? failoverMs / 8 : BLIP_MS, long: failoverMs }[length];
    return { atMs, forMs: Math.min(clampDuration(kind, wantedMs, limits), longestMs) };
  }
  const forMs = length === 'refresh' ? refreshMs : 2 * refreshMs;
  return forMs > longestMs ? undefined : { atMs, forMs };
}

export function clampDuration(kind: string, ms: number, { longestFaultMs }: HuntLimits): number {
  const { minMs = 1, maxMs = Infinity } = getKindUsage(kind);
  return Math.min(Math.max(Math.round(ms), minMs), maxMs, longestFaultMs);
}

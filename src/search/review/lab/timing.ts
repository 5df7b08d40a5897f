import { maxOf } from '../../../base/collections/lists.ts';
import type { LabSurvey } from './survey.ts';

/** The durations of a review. Both sides use the same ones, so that their timers are in the same phase. */
export interface ReviewTiming {
  /** From the start of the lab to the start of the lead-in. */
  readonly warmupMs: number;
  /** How long a failure lasts. */
  readonly holdMs: number;
  /** How long the lab is observed after a failure has ended. */
  readonly recoveryMs: number;
  /** The recovery ends earlier if the lab has been healthy and in its initial state for this long. */
  readonly restoredMs: number;
}

const MIN_HOLD_MS = 30_000;
const MIN_PERIOD_MS = 2000;
const MARGIN_MS = 10_000;
/** Max age plus twice the forward delay, with the defaults of IEEE 802.1D. */
const SPANNING_TREE_MS = 50_000;
/** By default, BIRD waits this long before it restarts a session after an error. */
const BGP_ERROR_WAIT_MS = 60_000;
/** By default, Redis Sentinel and Patroni replace a primary after 30 s. The election takes a few seconds more. */
const DATABASE_FAILOVER_MS = 40_000;

/** Derives the durations from the slowest timers of the labs. */
export function deriveTiming(
  surveys: readonly LabSurvey[],
  chosen: Readonly<Record<'holdMs' | 'recoveryMs', number | undefined>>,
): ReviewTiming {
  const timers = surveys.flatMap((survey) => survey.timers);
  const listTimers = (...names: readonly string[]): readonly number[] =>
    timers.flatMap(({ name, valueMs }) => (names.includes(name) ? valueMs : []));
  const adverts = surveys.flatMap(({ vrrpGroups }) => vrrpGroups.map(({ intervalMs }) => intervalMs));
  const treeMs = surveys.some(({ runsSpanningTree }) => runsSpanningTree) ? SPANNING_TREE_MS : 0;
  const failoverMs = surveys.some(({ signals }) => signals.has('database.primaries')) ? DATABASE_FAILOVER_MS : 0;
  const detectionMs = maxOf([treeMs, failoverMs, ...listTimers('dead', 'hold'), ...adverts.map((ms) => 4 * ms)]);
  const periodMs = maxOf([MIN_PERIOD_MS, ...listTimers('hello', 'keepalive'), ...adverts]);
  const settledMs = maxOf(surveys.map((survey) => survey.settledMs));
  const bootMs = maxOf(surveys.map((survey) => survey.setupMs + survey.settledMs));
  const holdMs = chosen.holdMs ?? roundUp(Math.max(MIN_HOLD_MS, detectionMs + MARGIN_MS));
  // TCP doubles the pause between its attempts, so a BGP session can stay down for as long again as the failure lasted.
  const reconnectMs = timers.some(({ protocol }) => protocol === 'bgp') ? Math.max(holdMs, BGP_ERROR_WAIT_MS) : 0;
  const restoredMs = roundUp(Math.max(MARGIN_MS, bootMs + periodMs, treeMs) + MARGIN_MS);
  return {
    warmupMs: roundUp(1.25 * settledMs + 2 * MARGIN_MS),
    holdMs,
    recoveryMs: chosen.recoveryMs ?? Math.max(restoredMs, roundUp(reconnectMs + MARGIN_MS)),
    restoredMs: chosen.recoveryMs ?? restoredMs,
  };
}

/** Returns durations in which a failover of this length ends within the first half of the failure. */
export function extendTiming(surveys: readonly LabSurvey[], timing: ReviewTiming, failoverMs: number): ReviewTiming {
  const holdMs = Math.max(timing.holdMs, roundUp(2 * failoverMs + MARGIN_MS));
  const { recoveryMs } = deriveTiming(surveys, { holdMs, recoveryMs: undefined });
  return { ...timing, holdMs, recoveryMs: Math.max(timing.recoveryMs, recoveryMs) };
}

function roundUp(ms: number): number {
  return Math.ceil(ms / 5000) * 5000;
}

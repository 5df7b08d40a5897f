import type { FaultVerificationEvent } from '../events/events.ts';
import type { RunFile } from '../events/run-file.ts';
import { effectiveSampleSize } from '../desired-state/measured-effect.ts';
import { formatLinkDirection } from './format-verification.ts';
import type { VerificationResult } from './result.ts';

/** A dose of the log, judged: did the fault do on this way what was asked of it? */
export function verifyMeasurement(
  dose: FaultVerificationEvent,
  activeNs: number,
  all: readonly FaultVerificationEvent[],
  { plan: { topology }, clock }: RunFile,
): VerificationResult {
  const { link, direction, quantity, asked, measured, interval = null, seen, hit } = dose;
  const way = formatLinkDirection(link, direction, topology);
  const isSilentDrop =
    quantity === 'refused' && seen === 0 && all.some((other) => wasDroppedSilently(dose, other));
  const judged = isSilentDrop
    ? 'off'
    : isTimedQuantity(quantity)
      ? verifyTimedQuantity(dose, all, clock)
      : verifyCountedQuantity(dose, activeNs);
  return { link, direction, way, quantity, asked, measured, interval, seen, hit, judged };
}

/**
 * How far figures that are read from time stamps may be off beside chance: what timers and stamps are not better than.
 * A share of what is asked, and an absolute part.
 */
const TOLERANCES: Readonly<Record<string, { readonly share: number; readonly late: 0 | 1 }>> = {
  delay: { share: 0.01, late: 1 },
  jitter: { share: 0.05, late: 1 },
  rate: { share: 0.02, late: 0 },
};
const TIMER_SLACK_NS = { warp: 0.3e6, real: 1e6 };

/** What was asked, give or take the tolerance, has to be where the true value lies (99.9 % sure). */
function verifyTimedQuantity(
  dose: FaultVerificationEvent,
  all: readonly FaultVerificationEvent[],
  clock: RunFile['clock'],
): VerificationResult['judged'] {
  const { asked, measured, interval, quantity, seen } = dose;
  const tolerance = TOLERANCES[quantity];
  if (asked === null || measured === null || interval === undefined || tolerance === undefined) {
    const sameDirection = all.filter((other) => isSameDirection(other, dose));
    // the rule counts every frame, and here some are watched
    if (seen === 0 && sameDirection.every((other) => other.seen === 0)) return 'nothing-met-it';
    return quantity === 'rate' ? 'not-reached' : 'not-counted';
  }
  const allowed = asked * tolerance.share + tolerance.late * TIMER_SLACK_NS[clock];
  const [low, high] = interval;
  return low <= asked + allowed && high >= asked - allowed ? 'as-asked' : 'off';
}

/** What was to be refused is gone, and nobody was told. */
function wasDroppedSilently(
  refused: FaultVerificationEvent,
  other: FaultVerificationEvent,
): boolean {
  return isSameDirection(refused, other) && other.quantity === 'loss' && other.hit > 0;
}

function isSameDirection(a: FaultVerificationEvent, b: FaultVerificationEvent): boolean {
  return a.link === b.link && a.direction === b.direction;
}

/**
 * A ratio may be off by four standard errors (of as many *independent* packets as there were), by a tenth of its
 * distance to 0 or 1, and by one packet. They are those of what was asked, not the interval of what was measured: a fault
 * that leaves nothing to chance has none.
 */
function verifyCountedQuantity(
  dose: FaultVerificationEvent,
  activeNs: number,
): VerificationResult['judged'] {
  const { asked, measured, seen, quantity, dependence } = dose;
  // frames that went with a carrier are no measure of it, and mostly there are none: the events have what was read back
  if (quantity === 'carrier') return 'not-counted';
  // of a few who were told each counts
  if (quantity === 'heeded') return measured === 1 ? 'as-asked' : 'off';
  if (asked === null || measured === null) return seen === 0 ? 'nothing-met-it' : 'not-counted';
  if (seen === 0) return 'nothing-met-it';
  const deviation = Math.abs(measured - asked);
  // to the last frame: what is off is a thread that was late, or a storm that was stopped
  if (quantity === 'sent') return deviation <= asked / 100 + 1e9 / activeNs ? 'as-asked' : 'off';
  const n = effectiveSampleSize(seen, dependence, activeNs);
  const spread = 4 * Math.sqrt((asked * (1 - asked)) / n);
  const allowed = Math.min(asked, 1 - asked) / 10 + spread + 1 / seen + 0.005;
  return deviation <= allowed ? 'as-asked' : 'off';
}

/** Read from the time stamps of a sample of the frames. */
export function isTimedQuantity(quantity: string): boolean {
  return TOLERANCES[quantity] !== undefined;
}

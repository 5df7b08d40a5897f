import { maxOf } from '../../../base/collections/lists.ts';
import type { LabSurvey } from '../lab/survey.ts';

/** For route calculation and neighbor resolution, which do not scale with the detection time. */
const MARGIN_MS = 2000;

/**
 * Returns a limit for a failover that took `measuredMs` in one run. With another seed, the cut comes at another point
 * between two hellos, so detection can take up to one hello interval longer. Doubling covers that for every protocol that
 * waits for two or more hellos, such as BFD and VRRP.
 */
export function deriveFailoverLimitMs(measuredMs: number, timers: LabSurvey['timers'], maxMs: number): number {
  const hellos = timers.filter(({ name }) => name === 'hello' || name === 'keepalive');
  const timeouts = timers.filter(({ name }) => name === 'dead' || name === 'hold');
  const mayHaveDetected = hellos.filter((hello) =>
    timeouts.some(
      ({ protocol, valueMs }) =>
        protocol === hello.protocol && valueMs > hello.valueMs && valueMs - hello.valueMs <= measuredMs,
    ),
  );
  const spreadMs = maxOf([measuredMs, ...mayHaveDetected.map(({ valueMs }) => valueMs)]);
  return Math.min(maxMs, Math.ceil((measuredMs + spreadMs + MARGIN_MS) / 1000) * 1000);
}

/** An outage that ends only because a flap turns off is no failover. */
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { intersect, listOverlapping, totalNs } from '../time-spans.ts';
import { readEpisodes, withWaits, type CutOff, type Episodes } from './episodes.ts';
import type { SignalLog } from './signal-log.ts';

interface Outages {
  readonly expression: Expression;
  /** The value of the expression during an outage. */
  readonly wanted: boolean;
  readonly episodes: Episodes;
  /** An outage that starts after this time says nothing about the failover. */
  readonly lastStartNs?: number;
}

/** Reads the episodes in which a condition was true, as the outages of a failover. */
export function readFailoverEpisodes(expression: Expression, window: TimeSpan, log: SignalLog): Episodes {
  const episodes = readEpisodes(expression, true, window, log);
  const flapCutOffs = [...log.times.steps.values()]
    .filter(({ endNs }) => endNs === null || endNs >= window.toNs)
    .flatMap(({ active }) => findFlapCutOff(active, { expression, wanted: true, episodes }, log) ?? []);
  return { ...episodes, failover: { flapCutOffs } };
}

/**
 * Returns the last outage that lasted until the end of an `on` period, unless a later period shows a failover. That
 * period must be long enough for the outage to begin again, and for a sample to show it.
 */
export function findFlapCutOff(
  active: readonly TimeSpan[],
  { expression, wanted, episodes, lastStartNs = Infinity }: Outages,
  log: SignalLog,
): CutOff | undefined {
  const { window, truth, waits, gapNs } = episodes;
  const outages = withWaits(truth.may, waits);
  const periods = listOverlapping(active, window).map((period) => intersect(period, window));
  let survivedNs = 0;
  for (const period of periods.reverse()) {
    const lengthNs = totalNs([period]);
    const starts = listOverlapping(outages, period).map(({ fromNs }) => fromNs);
    if (starts.some((startNs) => startNs > lastStartNs)) continue;
    if (starts[0] !== undefined) {
      // The outage can have begun one sample after its earliest start.
      const onsetNs = Math.max(0, starts[0] - period.fromNs) + gapNs;
      if (survivedNs >= Math.max(gapNs, Math.min(lengthNs, onsetNs + gapNs))) return undefined;
      const untilOff = { fromNs: window.fromNs, toNs: period.toNs };
      const { cutOff } = period.toNs === window.toNs ? episodes : readEpisodes(expression, wanted, untilOff, log);
      if (cutOff !== undefined) return cutOff;
    }
    survivedNs = Math.max(survivedNs, lengthNs);
  }
  return undefined;
}

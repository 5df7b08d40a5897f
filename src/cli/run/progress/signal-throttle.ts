import { formatNs } from '../../../base/text/format.ts';
import type { SignalEvent } from './unusual-signals.ts';

/**
 * A signal that changes more often than this within `QUIET_PERIOD_NS` is summarized. For example, a probe's signal changes with
 * every lost packet.
 */
const MAX_CHANGES = 4;
const QUIET_PERIOD_NS = 10e9;

interface SignalChanges {
  /** The times of the last `MAX_CHANGES` changes. */
  recentTimesNs: readonly number[];
  /** The number of changes that were not printed. */
  suppressedCount: number;
  firstSuppressedNs: number;
  lastChangeNs: number;
  lastLine: string;
}

/** Limits how many changes of a signal are printed. events.ndjson still has all of them. */
export class SignalThrottle {
  readonly #signals = new Map<string, SignalChanges>();

  /**
   * Records a change, and returns true if it should not be printed.
   * @param text the line that describes the change
   */
  shouldSuppress({ signal, t }: SignalEvent, text: string): boolean {
    const previous = this.#signals.get(signal);
    const recent = (previous?.recentTimesNs ?? []).filter((ns) => t - ns < QUIET_PERIOD_NS);
    const isAlreadySuppressed = previous !== undefined && previous.suppressedCount > 0;
    const isSuppressed = isAlreadySuppressed || recent.length === MAX_CHANGES;
    this.#signals.set(signal, {
      recentTimesNs: [...recent, t].slice(-MAX_CHANGES),
      suppressedCount: isSuppressed ? (previous?.suppressedCount ?? 0) + 1 : 0,
      firstSuppressedNs: isAlreadySuppressed ? previous.firstSuppressedNs : t,
      lastChangeNs: t,
      lastLine: text,
    });
    return isSuppressed;
  }

  /**
   * Returns a summary line for each suppressed signal that has not changed for `QUIET_PERIOD_NS`. Without `nowNs`,
   * summarizes all suppressed signals.
   */
  takeSummaries(nowNs: number = Infinity): readonly string[] {
    const lines: string[] = [];
    for (const [signal, changes] of this.#signals) {
      const { suppressedCount, firstSuppressedNs, lastChangeNs, lastLine } = changes;
      if (suppressedCount === 0 || nowNs - lastChangeNs < QUIET_PERIOD_NS) continue;
      changes.suppressedCount = 0;
      const count = `${suppressedCount} more changes in ${formatNs(lastChangeNs - firstSuppressedNs)}`;
      lines.push(suppressedCount === 1 ? lastLine : `${signal}: ${count}, then ${lastLine}`);
    }
    return lines;
  }
}

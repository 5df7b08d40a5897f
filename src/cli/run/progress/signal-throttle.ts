import type { RunEvent } from '../../../events/events.ts';
import { formatNs } from '../../../check/format.ts';

type SignalEvent = Extract<RunEvent, { type: 'signal' }>;

/** A signal that changes more often than this within CALM_NS is summed up: a probe that loses packets changes with each of them. */
const MAX_CHANGES = 4;
const QUIET_PERIOD_NS = 10e9;

interface SignalChanges {
  /** when it last changed, the latest MOST_CHANGES times */
  recentNs: readonly number[];
  /** that nobody was told of */
  suppressedCount: number;
  firstNs: number;
  lastNs: number;
  text: string;
}

/** Which changes of signals are worth a line each. events.ndjson has them all. */
export class SignalThrottle {
  readonly #signals = new Map<string, SignalChanges>();

  /**
   * Is this change one of too many?
   * @param text what a line would say of it
   */
  suppress({ signal, t }: SignalEvent, text: string): boolean {
    const previous = this.#signals.get(signal);
    const recent = (previous?.recentNs ?? []).filter((ns) => t - ns < QUIET_PERIOD_NS);
    const recentNs = [...recent, t].slice(-MAX_CHANGES);
    const isSuppressed = (previous?.suppressedCount ?? 0) > 0 || recent.length === MAX_CHANGES;
    const suppressedCount = isSuppressed ? (previous?.suppressedCount ?? 0) + 1 : 0;
    const firstNs = suppressedCount > 1 ? (previous?.firstNs ?? t) : t;
    this.#signals.set(signal, { recentNs, suppressedCount, firstNs, lastNs: t, text });
    return isSuppressed;
  }

  /** A line for each signal that is calm again at this time; of all that were left out where none is given. */
  takeSummaries(nowNs: number = Infinity): readonly string[] {
    const lines: string[] = [];
    for (const [signal, changes] of this.#signals) {
      const { suppressedCount, firstNs, lastNs, text } = changes;
      if (suppressedCount === 0 || nowNs - lastNs < QUIET_PERIOD_NS) continue;
      changes.suppressedCount = 0;
      const count = `${String(suppressedCount)} more changes in ${formatNs(lastNs - firstNs)}`;
      lines.push(suppressedCount === 1 ? text : `${signal}: ${count}, then ${text}`);
    }
    return lines;
  }
}

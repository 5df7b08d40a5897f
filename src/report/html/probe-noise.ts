import {
  getSignalOwner,
  type SignalHistories,
  type SignalHistory,
} from '../../check/signal-history.ts';
import { getSignalName } from '../../observe/signal-preference.ts';
import type { Plan } from '../../plan/plan.ts';

/** A probe signal with more changes than this would fill the event list. */
const MAX_CHANGES = 20;
/** A value is lasting if it stays for this long, and for more than two packets. */
const LASTING_NS = 500e6;
const LASTING_PACKETS = 2.5;
/** If a signal has more lasting changes than this, only its longer episodes count as lasting. */
const MAX_SHOWN = 12;

/**
 * Finds the probe signals that change with single packets. For each one, returns the times (ns) at which it changed to a
 * different lasting value. The event list shows those changes by default, and hides the others.
 */
export function findLastingChanges(
  histories: SignalHistories,
  { probes }: Pick<Plan, 'probes'>,
): ReadonlyMap<string, ReadonlySet<number>> {
  const probeIds = new Set(probes.map(({ id }) => id));
  const changes = new Map<string, ReadonlySet<number>>();
  for (const history of histories.values()) {
    const { name, values, declared } = history;
    const isNoisy = getSignalName(name) === 'answered' || values.length > MAX_CHANGES;
    if (!probeIds.has(getSignalOwner(name)) || !isNoisy) continue;
    let lastingNs = Math.max(LASTING_NS, LASTING_PACKETS * (declared?.resolutionNs ?? 0));
    let times = changesLastingAtLeast(history, lastingNs);
    while (times.size > MAX_SHOWN) {
      lastingNs *= 2;
      times = changesLastingAtLeast(history, lastingNs);
    }
    changes.set(name, times);
  }
  return changes;
}

function changesLastingAtLeast(
  { fromNs, values }: SignalHistory,
  lastingNs: number,
): ReadonlySet<number> {
  const times = new Set<number>();
  let last: unknown;
  for (const [i, atNs] of fromNs.entries()) {
    if ((fromNs[i + 1] ?? Infinity) - atNs < lastingNs || values[i] === last) continue;
    last = values[i];
    times.add(atNs);
  }
  return times;
}

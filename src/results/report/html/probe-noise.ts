import { getSignalOwner, type SignalHistories, type SignalHistory } from '../../check/log/signal-history.ts';
import { getSignalName } from '../../../plugins/observe/signal-preference.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';

/** A probe signal with more changes than this counts as noisy, because it would fill the event list. */
const NOISY_CHANGE_COUNT = 20;
/** A change counts as lasting if the new value stays for this long, and for more than two packet intervals. */
const MIN_LASTING_NS = 500e6;
const MIN_LASTING_PACKETS = 2.5;
/** If a signal has more lasting changes than this, the required duration is doubled until few enough remain. */
const MAX_LASTING_CHANGES = 12;

/**
 * Finds the noisy probe signals, which can change with every packet. For each of them, returns the times (ns) of the
 * changes that lasted. The report's event list shows only those changes by default.
 */
export function findLastingChanges(
  histories: SignalHistories,
  { probes }: Pick<Plan, 'probes'>,
): ReadonlyMap<string, ReadonlySet<number>> {
  const probeIds = new Set(probes.map(({ id }) => id));
  const changes = new Map<string, ReadonlySet<number>>();
  for (const history of histories.values()) {
    const { name, values, declared } = history;
    const isNoisy = getSignalName(name) === 'answered' || values.length > NOISY_CHANGE_COUNT;
    if (!probeIds.has(getSignalOwner(name)) || !isNoisy) continue;
    let lastingNs = Math.max(MIN_LASTING_NS, MIN_LASTING_PACKETS * (declared?.resolutionNs ?? 0));
    let times = findChangesLastingAtLeast(history, lastingNs);
    while (times.size > MAX_LASTING_CHANGES) {
      lastingNs *= 2;
      times = findChangesLastingAtLeast(history, lastingNs);
    }
    changes.set(name, times);
  }
  return changes;
}

function findChangesLastingAtLeast({ fromNs, values }: SignalHistory, lastingNs: number): ReadonlySet<number> {
  const times = new Set<number>();
  let previousValue: unknown;
  for (const [i, atNs] of fromNs.entries()) {
    if ((fromNs[i + 1] ?? Infinity) - atNs < lastingNs || values[i] === previousValue) continue;
    previousValue = values[i];
    times.add(atNs);
  }
  return times;
}

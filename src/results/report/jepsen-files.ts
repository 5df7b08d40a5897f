import type { RunEvent } from '../../model/events/events.ts';
import { formatJepsenHistory, listJepsenHistories } from '../../plugins/ledger/jepsen-history.ts';
import { extractLedgerLogs } from '../../plugins/ledger/ledger-log.ts';

/** The subdirectory of a run that has the histories of its ledgers. */
export const JEPSEN_DIRECTORY = 'jepsen';

/** A longer history could exceed the maximum length of a string. */
const MAX_REQUESTS = 1_000_000;

/** Returns a render function for each Jepsen history of a run, by its path in the run directory. */
export function createJepsenRenderers(events: readonly RunEvent[]): Readonly<Record<string, () => string>> {
  const startNs = events[0]?.t ?? 0;
  return Object.fromEntries(
    extractLedgerLogs(events)
      .filter(({ requests }) => requests.length <= MAX_REQUESTS)
      .flatMap((log) =>
        [...listJepsenHistories(log, startNs)].map(([name, build]) => [
          `${JEPSEN_DIRECTORY}/${toFileName(log.ledger)}.${toFileName(name)}.json`,
          () => formatJepsenHistory(build()),
        ]),
      ),
  );
}

/** Valid names do not change. The event log of a run from elsewhere must not be able to name other paths. */
function toFileName(name: string): string {
  return name.replace(/[^\w-]/gu, '_');
}

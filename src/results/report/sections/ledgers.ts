import type { RunTimes } from '../../check/log/run-times.ts';
import { computeLedgerStats, type LedgerStats } from '../../../plugins/ledger/ledger-stats.ts';
import { extractLedgerLogs } from '../../../plugins/ledger/ledger-log.ts';
import { formatRegisterOperation } from '../../../plugins/ledger/register-operation.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { PlannedProbe } from '../../../experiment/plan/plan.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { describeLedger } from '../format-ledger.ts';
import type { ReportLedger } from '../report.ts';

/**
 * Computes the statistics of each ledger probe in a run. A ledger probe writes to a database and later checks which
 * writes survived. Outages are counted from the time at which the lab became ready. The order is that of the scenario.
 */
export function computeRunLedgerStats(
  events: readonly RunEvent[],
  { endNs }: RunTimes,
  probes: readonly PlannedProbe[],
): readonly LedgerStats[] {
  const getPosition = (ledger: string): number => probes.findIndex(({ id }) => id === ledger);
  return extractLedgerLogs(events)
    .toSorted((a, b) => getPosition(a.ledger) - getPosition(b.ledger))
    .map((log) => {
      const params = probes[getPosition(log.ledger)]?.params;
      const rate = isMap(params) && typeof params['rate'] === 'number' ? params['rate'] : undefined;
      return computeLedgerStats(log, { fromNs: 0, toNs: endNs }, rate);
    });
}

export function toReportLedger(stats: LedgerStats): ReportLedger {
  const { ledger, clients, members, lost, classes, registers, reordered } = stats;
  return {
    name: ledger,
    sentences: describeLedger(stats),
    clients: clients.map(({ client, told: responses, lost: lostByClient, outage }) => ({
      name: client,
      ...responses,
      lost: lostByClient,
      outage: {
        fromMs: outage.fromNs / 1e6,
        toMs: outage.toNs / 1e6,
        open: outage.isOngoing,
      },
    })),
    members: members.map(({ member, isRead, missing, problem }) => ({
      name: member,
      missing: isRead ? missing : null,
      problem: problem ?? '',
    })),
    records: { ...classes, reordered },
    lost: lost === null ? null : { fromMs: lost.fromNs / 1e6, toMs: lost.toNs / 1e6 },
    registers: registers === null ? null : { ...registers, proof: registers.proof.map(formatRegisterOperation) },
  };
}

import type { RunTimes } from '../../check/log/run-times.ts';
import { computeLedgerStats, type LedgerStats } from '../../../plugins/ledger/ledger-stats.ts';
import { extractLedgerLogs } from '../../../plugins/ledger/ledger-log.ts';
import { formatRegisterOperation } from '../../../plugins/ledger/register-operation.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { PlannedProbe } from '../../../experiment/plan/plan.ts';
import { maxOf } from '../../../base/collections/lists.ts';
import { instancePath } from '../../../plugins/observe/signal-path.ts';
import { getUnseenDoubt } from '../../check/bounds/ledger-totals.ts';
import type { SignalLog } from '../../check/bounds/signal-log.ts';
import { longestNs, overlapsAny, totalNs } from '../../check/time-spans.ts';
import { describeLedger, type ReportOutage } from '../format-ledger.ts';
import { selectRangeMs } from '../format-values.ts';
import type { ReportLedger } from '../report.ts';

/**
 * Computes the statistics of each ledger probe in a run. A ledger probe writes to a database and later checks which
 * writes survived. Counts start when the lab is ready. The order is that of the scenario.
 */
export function computeRunLedgerStats(
  events: readonly RunEvent[],
  { endNs }: RunTimes,
  probes: readonly PlannedProbe[],
): readonly LedgerStats[] {
  const getPosition = (ledger: string): number => probes.findIndex(({ id }) => id === ledger);
  return extractLedgerLogs(events)
    .toSorted((a, b) => getPosition(a.ledger) - getPosition(b.ledger))
    .map((log) => computeLedgerStats(log, { fromNs: 0, toNs: endNs }));
}

export function toReportLedger(stats: LedgerStats, log: SignalLog): ReportLedger {
  const { ledger, clients, members, lost, classes, registers, reordered } = stats;
  const getOutage = (client: string): ReportOutage => findLongestOutage(instancePath(`${ledger}.outage`, client), log);
  return {
    name: ledger,
    sentences: describeLedger(stats, getOutage),
    clients: clients.map(({ client, told: responses, lost: lostByClient }) => ({
      name: client,
      ...responses,
      lost: lostByClient,
      outage: getOutage(client),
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

/** Returns the longest outage of an `outage` signal, or an empty span if it has none. */
function findLongestOutage(path: string, log: SignalLog): ReportOutage {
  const { histories, times } = log;
  const { outages = [], possible = [], unknown = [], resolutionNs = 0 } = histories.get(path)?.client ?? {};
  const lengthNs = longestNs(outages);
  const { fromNs = 0, toNs = 0 } = outages.find((outage) => totalNs([outage]) === lengthNs) ?? {};
  const open = lengthNs > 0 && toNs >= times.endNs;
  const lowNs = maxOf([0, ...outages.map(({ minNs }) => minNs)]);
  // Missing data alone, such as before the first request, is no outage to report.
  const highNs = longestNs(possible.filter((span) => !overlapsAny(unknown, span) || overlapsAny(outages, span)));
  const sampledNs = maxOf([0, ...outages.map(({ maxNs }) => maxNs)]);
  const hasSlowAnswers = highNs - sampledNs > resolutionNs && getUnseenDoubt([path], log).type === 'wait';
  const rangeMs = open
    ? undefined
    : selectRangeMs(lengthNs, [lowNs, highNs], { resolution: resolutionNs, hasSlowAnswers });
  return {
    fromMs: fromNs / 1e6,
    toMs: toNs / 1e6,
    open,
    ...(rangeMs !== undefined && { rangeMs }),
  };
}

import type { ChainEvent, ChainLog } from '../../observe/chain.ts';

const OUTCOME_LABELS: Readonly<Record<string, string>> = {
  acked: 'was acknowledged again',
  failed: 'failed',
  unknown: 'had an unknown outcome',
};

/**
 * Describes how the request outcomes of each client (the `told` signal) changed, for the chain of events in a report.
 */
export function ledgerChain(log: ChainLog): readonly ChainEvent[] {
  return log.changes(
    'told',
    ({ keys: [client], to }) => `a request from ${client} ${OUTCOME_LABELS[String(to)] ?? to}`,
  );
}

import type { LedgerLog, LedgerRequestEvent } from './ledger-log.ts';
import type { RegisterOperation } from './register-operation.ts';
import { findSmallestProof } from './smallest-proof.ts';
import { findStaleReads } from './stale-reads.ts';

/** What reads of registers say of a store. */
export interface RegisterStats {
  readonly reads: number;
  /** reads that gave a value which was surely overwritten before they began */
  readonly stale: number;
  /** could all of them have been done on one copy, one after the other? 'not-decided': the log is not whole */
  readonly linearizable: 'yes' | 'no' | 'not-decided';
  /** of 'no': the smallest set of operations that shows it */
  readonly proof: readonly RegisterOperation[];
}

/** null: no register was read. */
export function computeRegisterStats(log: LedgerLog): RegisterStats | null {
  const operations = extractRegisterOperations(log);
  const reads = operations.filter(({ act }) => act.type === 'read');
  if (reads.length === 0) return null;
  const stale = findStaleReads(operations);
  const counts = { reads: reads.length, stale: stale.length };
  // where requests may be missing from the log, so may the write of a value that was read
  if (log.closedNs === null) return { ...counts, linearizable: 'not-decided', proof: [] };
  // Values and times alone may allow an order that the store's revisions rule out.
  const [first] = stale;
  const proof = findSmallestProof(operations) ?? (first && [first.newer, first.read]);
  return proof === undefined
    ? { ...counts, linearizable: 'yes', proof: [] }
    : { ...counts, linearizable: 'no', proof };
}

export function extractRegisterOperations({ requests }: LedgerLog): readonly RegisterOperation[] {
  return requests.flatMap(toRegisterOperation);
}

/** What surely did not happen, and reads without an answer, say nothing. */
function toRegisterOperation(request: LedgerRequestEvent): RegisterOperation[] {
  const { does, told, client, since, t } = request;
  if (does === 'append' || told === 'failed') return [];
  if (does === 'read' && told === 'unknown') return [];
  return [
    {
      client,
      register: request.register,
      act: { type: does, value: request.value },
      invokedNs: since,
      completedNs: told === 'unknown' ? Infinity : t,
      ...(request.revision !== undefined && { revision: request.revision }),
    },
  ];
}

import { firstWhere } from '../first-where.ts';
import type { LedgerLog, RequestEvent } from './ledger-log.ts';
import { precedes, type RegisterOperation } from './register-operation.ts';
import { smallestProof } from './smallest-proof.ts';

/** What reads of registers say of a store. */
export interface RegisterAccount {
  readonly reads: number;
  /** reads that gave a value which was surely overwritten before they began */
  readonly stale: number;
  /** could all of them have been done on one copy, one after the other? 'not-decided': the log is not whole */
  readonly linearizable: 'yes' | 'no' | 'not-decided';
  /** of 'no': the smallest set of operations that shows it */
  readonly proof: readonly RegisterOperation[];
}

/** null: no register was read. */
export function registerAccount(log: LedgerLog): RegisterAccount | null {
  const operations = log.requests.flatMap(operationOf);
  const reads = operations.filter(({ act }) => act.type === 'read');
  if (reads.length === 0) return null;
  const counts = { reads: reads.length, stale: staleReads(operations).length };
  // where requests may be missing from the log, so may the write of a value that was read
  if (log.closedNs === null) return { ...counts, linearizable: 'not-decided', proof: [] };
  const proof = smallestProof(operations);
  return proof === undefined
    ? { ...counts, linearizable: 'yes', proof: [] }
    : { ...counts, linearizable: 'no', proof };
}

/** What surely did not happen, and reads without an answer, say nothing. */
function operationOf(request: RequestEvent): RegisterOperation[] {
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
    },
  ];
}

/** Reads of a value after whose write another one was begun and was over before the read began. */
export function staleReads(operations: readonly RegisterOperation[]): readonly RegisterOperation[] {
  const writes = operations.filter(({ act }) => act.type === 'write');
  const written = new Map(writes.map((write) => [`${write.register} ${write.act.value}`, write]));
  const latest = new Map<string, LatestBegin>();
  for (const write of writes) {
    const own = latest.get(write.register);
    if (own === undefined) latest.set(write.register, new LatestBegin([write]));
    else own.add(write);
  }
  return operations.filter((read) => {
    if (read.act.type !== 'read') return false;
    const newest = latest.get(read.register)?.before(read.invokedNs);
    if (newest === undefined) return false;
    if (read.act.value === null) return true;
    const source = written.get(`${read.register} ${read.act.value}`);
    return source !== undefined && precedes(source, newest);
  });
}

/** Of the writes that were over before a moment, the one that began last. */
class LatestBegin {
  readonly #writes: RegisterOperation[];
  #newest: readonly RegisterOperation[] | null = null;

  constructor(writes: RegisterOperation[]) {
    this.#writes = writes;
  }

  add(write: RegisterOperation): void {
    this.#writes.push(write);
  }

  before(atNs: number): RegisterOperation | undefined {
    this.#newest ??= this.#prepare();
    return this.#newest[firstWhere(this.#writes, ({ completedNs }) => completedNs >= atNs) - 1];
  }

  #prepare(): readonly RegisterOperation[] {
    this.#writes.sort((a, b) => (a.completedNs < b.completedNs ? -1 : 1));
    let newest = this.#writes[0]!;
    return this.#writes.map((write) => {
      if (write.invokedNs > newest.invokedNs) newest = write;
      return newest;
    });
  }
}

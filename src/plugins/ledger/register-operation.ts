/**
 * A client's read or write of a register, which is a single key that all clients share. All times are in nanoseconds on
 * the same clock.
 */
export interface RegisterOperation {
  readonly client: string;
  readonly register: string;
  readonly action: { readonly type: 'write' | 'read'; readonly value: RegisterValue };
  readonly invokedNs: number;
  /** Infinity if there was no response. The operation may then have been applied at any later time, or never. */
  readonly completedNs: number;
  /** The database's version number of the value, if it reports one. */
  readonly revision?: number;
}

/** Null means that the register has never been written. */
export type RegisterValue = string | number | null;

/** Returns whether `a` completed before `b` began. Events in the same nanosecond count as concurrent. */
export function precedes(a: RegisterOperation, b: RegisterOperation): boolean {
  return a.completedNs < b.invokedNs;
}

/** Formats an operation, as in 'client-a wrote r1 = x, revision 7 (12.100 s .. 12.200 s)'. */
export function formatRegisterOperation(operation: RegisterOperation): string {
  const { client, register, action, invokedNs, completedNs, revision } = operation;
  const verb = action.type === 'read' ? 'read' : 'wrote';
  const version = revision === undefined ? '' : `, revision ${revision}`;
  const end = completedNs === Infinity ? 'no answer' : formatOperationTime(completedNs);
  return `${client} ${verb} ${register} = ${action.value ?? 'nothing'}${version} (${formatOperationTime(invokedNs)} .. ${end})`;
}

function formatOperationTime(ns: number): string {
  return `${(ns / 1e9).toFixed(3)} s`;
}

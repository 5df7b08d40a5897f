/** What a client did to a register and what it was told. Times in ns of one clock. */
export interface RegisterOperation {
  readonly client: string;
  readonly register: string;
  readonly act: { readonly type: 'write' | 'read'; readonly value: RegisterValue };
  readonly invokedNs: number;
  /** Infinity: it was never answered, and may have been applied at any time since, or never */
  readonly completedNs: number;
  /** The store's version number of the value, if the store reports one. */
  readonly revision?: number;
}

/** null: nothing was ever written */
export type RegisterValue = string | number | null;

/** Was `a` over before `b` was begun? What happened in the same nanosecond was at the same time. */
export function precedes(a: RegisterOperation, b: RegisterOperation): boolean {
  return a.completedNs < b.invokedNs;
}

/** 'client-a wrote r1 = x, revision 7 (12.100 s .. 12.200 s)' */
export function formatRegisterOperation(operation: RegisterOperation): string {
  const { client, register, act: action, invokedNs, completedNs, revision } = operation;
  const verb = action.type === 'read' ? 'read' : 'wrote';
  const version = revision === undefined ? '' : `, revision ${String(revision)}`;
  const end = completedNs === Infinity ? 'no answer' : formatSeconds(completedNs);
  return `${client} ${verb} ${register} = ${String(action.value ?? 'nothing')}${version} (${formatSeconds(invokedNs)} .. ${end})`;
}

function formatSeconds(ns: number): string {
  return `${(ns / 1e9).toFixed(3)} s`;
}

/** The contract of every node fault. programs/node-faults.mjs runs these checks for each kind. */
export const NODE_FAULT_CHECKS = {
  journaledFirst: 'journals its undo action before making a change',
  honorsAbort: 'does nothing after the run is aborted',
  changesNode: 'changes the node',
  undone: 'restores the node',
  idempotent: 'is undone only once',
  replayed: 'can be undone from its journal by another process, unless it restarts a daemon or node',
  survivesFailure: 'continues after failed undo steps, and is undone by the next attempt',
} as const;

export type NodeFaultCheckName = keyof typeof NODE_FAULT_CHECKS;

export type NodeFaultCheckResult = Readonly<Record<NodeFaultCheckName | 'kind' | 'failed', string | undefined>>;

import type { InjectNodeFault } from '../inject.ts';
import { freezeProcesses } from '../node/freezer-runtime.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { findMainProcesses, listStartedProcesses } from '../node/process-runtime.ts';
import type { ProcessTarget } from '../node/process-target.ts';

/** Freezes the target processes and everything that they have started, until the fault ends. */
export const injectPause: InjectNodeFault = injectInEachNode((node, context) => {
  const roots = findMainProcesses(node, context.fault.params as ProcessTarget);
  return freezeProcesses(node, () => listStartedProcesses(node, roots), context);
});

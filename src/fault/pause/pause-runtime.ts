import type { InjectNodeFault } from '../inject.ts';
import { freezeProcesses } from '../node/freezer-runtime.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { findProcessTrees } from '../node/process-runtime.ts';
import type { ProcessTarget } from '../node/process-target.ts';

/** Freezes the target processes and their descendants until the fault ends. */
export const injectPause: InjectNodeFault = injectInEachNode((node, context) =>
  freezeProcesses(node, findProcessTrees(node, context.fault.params as ProcessTarget), context),
);

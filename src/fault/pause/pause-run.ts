import type { InjectNodeFault } from '../inject.ts';
import { freezeProcesses } from '../node/freezer-run.ts';
import { injectInEachNode } from '../node/in-each-node-run.ts';
import { findProcessTrees } from '../node/process-run.ts';
import type { ProcessTarget } from '../node/process-target.ts';

export const injectPause: InjectNodeFault = injectInEachNode((node, context) =>
  freezeProcesses(node, findProcessTrees(node, context.fault.params as ProcessTarget), context),
);

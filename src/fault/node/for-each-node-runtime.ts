import type { StartedNode } from '../../lab/lab.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';

/** A fault that does the same in each of its nodes, one after the other. `inject` gives what the node shows then. */
export function injectInEachNode(
  inject: (node: StartedNode, context: NodeFaultContext) => Promise<string>,
): InjectNodeFault {
  return async (context) => {
    const messages: string[] = [];
    for (const name of context.fault.target.nodes ?? []) {
      messages.push(await inject(context.lab.node(name), context));
    }
    return messages.join('; ');
  };
}

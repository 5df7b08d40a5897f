import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';

/** Creates a fault that runs `inject` in each target node in turn, and joins the returned descriptions. */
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

import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { NodeFaultContext } from '../inject.ts';

/** For a fault whose change may be lost when an application container restarts, which gives it new namespaces. */
export function verifySameBoot(node: StartedNode, { verifyEffect }: NodeFaultContext): void {
  if (node.status === undefined) return;
  const { initPid } = node;
  verifyEffect(() =>
    node.initPid === initPid
      ? undefined
      : { partial: `${node.name} was restarted during the fault, which may have ended it early` },
  );
}

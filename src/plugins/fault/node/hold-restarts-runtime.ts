import type { NodeService, StartedNode } from '../../../lab/drivers/lab.ts';
import type { NodeFaultContext } from '../inject.ts';

/**
 * Keeps the node's restart policy from starting these services until the fault ends. Call it before the fault's other
 * undo steps, so that it is undone last.
 */
export async function holdRestarts(
  { name, topology }: StartedNode,
  services: readonly NodeService[],
  { undo }: NodeFaultContext,
): Promise<void> {
  if (topology.settings?.restartPolicy === undefined) return;
  let releases: readonly (() => void)[] = [];
  await undo.step({
    about: `${name}: resume the restart policy`,
    apply: () => {
      releases = services.flatMap((service) => service.holdRestarts?.() ?? []);
    },
    release: () => {
      for (const release of releases) release();
    },
    undo: { do: 'nothing' },
    describeUndo: () => '',
  });
}

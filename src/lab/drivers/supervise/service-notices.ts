import type { LabEvent, StartedLab } from '../lab.ts';

/** Returns the configuration warnings that the lab's daemons have logged so far, as notices. */
export function collectServiceNotices(lab: StartedLab): readonly LabEvent[] {
  return lab.topology.nodes.flatMap(({ name: node }) =>
    lab.node(node).services.flatMap((service) =>
      (service.getWarnings?.() ?? []).map(({ message, makesRunInconclusive }) => ({
        ...({ type: 'notice', node, key: 'configuration', message } as const),
        ...(makesRunInconclusive && { otherLab: true as const }),
      })),
    ),
  );
}

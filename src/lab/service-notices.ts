import type { LabEvent, StartedLab } from './lab.ts';

/** What the daemons of a lab have said so far of what they do without, as notices. */
export function collectServiceNotices(lab: StartedLab): readonly LabEvent[] {
  return lab.topology.nodes.flatMap(({ name: node }) =>
    lab.node(node).services.flatMap((service) =>
      (service.warnings?.() ?? []).map(({ message, changesLab: isOtherLab }) => ({
        ...({ type: 'notice', node, key: 'configuration', message } as const),
        ...(isOtherLab && { otherLab: true as const }),
      })),
    ),
  );
}

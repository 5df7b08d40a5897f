import type { PerSide } from '../sides.ts';
import type { TrafficEndpoints } from './endpoints.ts';
import { listStoppedNodes, type LabFailure } from './failures.ts';
import type { LabSurvey } from './survey.ts';

export interface AuditedLab {
  readonly surveys: PerSide<LabSurvey>;
  readonly traffic: TrafficEndpoints;
}

/** Lists the nodes that a failure stops, or whose access link it cuts. Their outage is expected. */
export function listExcusedNodes(failure: LabFailure, { surveys, traffic }: AuditedLab): readonly string[] {
  const { element } = failure.parts[0]!;
  if (failure.parts.length > 1 || element.type === 'node') return listStoppedNodes(failure);
  return element.nodes.filter((node) => {
    const ends = (surveys.new?.topology.links ?? []).flatMap(({ id, a, b }) =>
      [a, b].flatMap((end) => (end.node === node ? { link: id, device: end.interface } : [])),
    );
    // A host that is tested at the address of one link does not use its other links for that traffic.
    const isTestedHere = traffic.endpoints.some(
      ({ node: { name }, isRouter, interfaces }) =>
        name === node &&
        !isRouter &&
        ends.some(({ link, device }) => link === element.name && device === interfaces.new),
    );
    return ends.length === 1 || isTestedHere;
  });
}

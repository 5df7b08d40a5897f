import type { TopologyNode } from '../../topology.ts';
import type { NodeFields, ServiceReplica, Translation } from './translation.ts';

export function translateImage(
  { service, serviceName }: ServiceReplica,
  { project }: Translation,
): NodeFields & Pick<TopologyNode, 'image'> {
  return { image: service.image ?? `${project.model.name}-${serviceName}` };
}

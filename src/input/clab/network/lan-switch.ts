import { findBuiltInImage } from '../../../model/service/registry.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import type { LabFile } from '../lab-file.ts';
import type { ParsedLinks } from './links.ts';
import { deriveMac } from './mac.ts';
import type { ExternalLan } from './one-ended-link.ts';

/**
 * Creates a bridge node, and a link from each endpoint to it. The bridge replaces an external network (macvlan or
 * mgmt-net) that several nodes share.
 */
export function createLanSwitch(
  file: LabFile,
  { name: preferredName, ends }: ExternalLan,
  existingNodeNames: readonly string[],
): { readonly node: TopologyNode; readonly links: ParsedLinks['links'] } {
  // A node in the lab may already have this name.
  let name = preferredName;
  while (existingNodeNames.includes(name)) name += '-lan';
  const position = file.positionOf(ends[0]?.path ?? ['topology', 'links']);
  const node: TopologyNode = {
    name,
    kind: 'bridge',
    image: '',
    mappedImage: 'bridge',
    binds: [],
    exec: [],
    env: {},
    labels: {},
    position,
    sysctls: findBuiltInImage('bridge')?.image.sysctls ?? {},
  };
  const links = ends.map((end, n) => {
    const { endpoint, path, mtu, rateBitPerSec, hasRate, queueLimitPackets, properties, name: linkName } = end;
    const port = `port${n + 1}`;
    const b = { node: name, interface: port, mac: deriveMac(name, port) };
    const vars = {
      mtu,
      rateBitPerSec,
      queueLimitPackets,
      ...(hasRate && { hasRate }),
      ...(properties && { properties }),
    };
    return { ...vars, name: linkName, path, a: endpoint, b, position: file.positionOf(path) };
  });
  return { node, links };
}

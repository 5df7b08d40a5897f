import { mapValues } from '../../../base/collections/map-values.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { listStoppedNodes } from '../../../experiment/plan/steps/fault-scope.ts';
import { getDeviceName, listNodeInterfaces } from '../../../model/topology/topology.ts';
import { listNodesWithAllowedLoss } from './check-node-stops.ts';

type Categories = Readonly<Record<string, readonly string[]>>;

/** A boot changes MAC addresses with their IPv6 addresses, interface indexes, and the ports of Docker's DNS server. */
const BOOT_SPECIFIC_LINE = /^\S+: (?:address|link_index|port of bridge (?:no|id)) |^fe80::|127\.0\.0\.11\b/u;
/** The PID of a container, and the peer groups and the source of a mount. */
const BOOT_SPECIFIC_PART: Readonly<Record<string, RegExp>> = {
  container: /, pid \d+$/gu,
  mounts: / - .*| (?:shared|master):\d+/gu,
};

/**
 * Removes what every boot changes from the snapshots of the nodes that a run stops. If a step allows a node to lose its
 * configuration, the node must only be running, with its links up.
 */
export function withoutBootState(
  snapshot: ReadonlyMap<string, Categories>,
  { topology, steps }: Pick<Plan, 'topology' | 'steps'>,
): ReadonlyMap<string, Categories> {
  const [stopped, allowed] = [listStoppedNodes(steps), listNodesWithAllowedLoss(steps)];
  const normalize = (node: string, categories: Categories): Categories => {
    const stable = mapValues(categories, (lines, category) => {
      const kept = lines.filter((line) => !BOOT_SPECIFIC_LINE.test(line));
      const part = BOOT_SPECIFIC_PART[category];
      return part === undefined ? kept : kept.map((line) => line.replaceAll(part, '')).sort();
    });
    if (!allowed.includes(node)) return stable;
    const up = listNodeInterfaces(node, topology.links).map(
      (name) => `${getDeviceName(topology, { node, interface: name })}: up`,
    );
    const { container = [], links = [] } = stable;
    return { container, links: links.filter((line) => up.includes(line)) };
  };
  return new Map(
    [...snapshot].map(([node, categories]) => [
      node,
      stopped.includes(node) ? normalize(node, categories) : categories,
    ]),
  );
}

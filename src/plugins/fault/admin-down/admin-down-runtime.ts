import { setLinkUp } from '../../../base/linux/rtnetlink/link.ts';
import { isPoweredOff, type StartedLab } from '../../../lab/drivers/lab.ts';
import { endpointName, getDeviceName } from '../../../model/topology/topology.ts';
import { toNodeRef } from '../../../lab/undo/refs.ts';
import { withNodeNetlink } from '../../../lab/undo/network.ts';
import type { InjectNodeFault } from '../inject.ts';
import { findInterface } from '../node/find-interface-runtime.ts';

/**
 * Runs the equivalent of `ip link set DEV down` for every target interface. The kernel then deletes configuration, such
 * as routes and IPv6 addresses, from that interface and from the interfaces stacked on it. When the fault ends, chaos
 * only brings the interface up. In an existing lab, `NetworkRepair` restores the rest after the test.
 */
export const injectAdminDown: InjectNodeFault = async ({ fault, lab, undo, verifyEffect }) => {
  const { endpoints } = fault.target;
  const alreadyDown: string[] = [];
  for (const endpoint of endpoints) {
    const colon = endpoint.indexOf(':');
    const node = lab.node(endpoint.slice(0, colon));
    const name = getDeviceName(lab.topology, { node: node.name, interface: endpoint.slice(colon + 1) });
    const link = findInterface(node, name);
    if (link === undefined) throw new Error(`interface ${endpoint} does not exist`);
    const { index, adminUp: wasUp } = link;
    if (!wasUp) alreadyDown.push(endpoint);
    await undo.step({
      about: `${endpoint}: bring the interface up`,
      apply: () => {
        withNodeNetlink(node, (socket) => {
          socket.request([setLinkUp(index, false, endpoint)]);
        });
        if (findInterface(node, name)?.adminUp !== false) throw new Error(`${endpoint} is still up`);
      },
      undo: { do: 'interface-up', node: toNodeRef(node), interface: name, index, wasUp },
    });
    verifyEffect(() =>
      !isPoweredOff(node) && findInterface(node, name)?.adminUp === true
        ? { partial: `${endpoint} came up again before the fault ended` }
        : undefined,
    );
  }
  const wasEndpointOrPeerDown = (endpoint: string): boolean =>
    alreadyDown.some((down) => down === endpoint || areLinked(lab, down, endpoint));
  if (alreadyDown.length > 0 && endpoints.every(wasEndpointOrPeerDown)) {
    verifyEffect(() => ({ idle: `${alreadyDown.join(', ')} ${alreadyDown.length > 1 ? 'were' : 'was'} already down` }));
  }
  return endpoints.map((endpoint) => `${endpoint} down`).join(', ');
};

function areLinked({ topology }: StartedLab, ...endpoints: readonly string[]): boolean {
  return topology.links.some(({ a, b }) => [a, b].every((end) => endpoints.includes(endpointName(end))));
}

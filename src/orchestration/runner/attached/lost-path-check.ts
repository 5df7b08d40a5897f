import { setTimeout as sleep } from 'node:timers/promises';
import { attempt } from '../../../base/errors/catch-error.ts';
import { withNetlink, type NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { listLinks } from '../../../base/linux/rtnetlink/link.ts';
import { readRoutes } from '../../../base/linux/rtnetlink/route.ts';
import { createDockerClient } from '../../../lab/undo/docker.ts';
import { inNetnsOf } from '../../../lab/undo/network.ts';
import type { AttachedLab, Topology } from '../../../model/topology/topology.ts';
import { describeLostHops, nameRoute, type NextHopsByRoute } from '../../../search/review/sampling/lost-paths.ts';

const SETTLE_TIMEOUT_MS = 3000;
const POLL_INTERVAL_MS = 500;

type RouteEntry = readonly [route: string, hops: readonly string[]];

/**
 * Reads the equal-cost routes of a lab's Linux nodes. The returned function describes those that have lost a next hop
 * since then. FRR 8.4 can leave a route like that after a carrier loss, and no probe notices it.
 */
export async function startLostPathCheck(
  lab: AttachedLab,
  { nodes }: Topology,
): Promise<() => Promise<string | undefined>> {
  const docker = await createDockerClient(`unix://${lab.socket}`);
  const linuxNodes = lab.nodes.filter(
    ({ name, hasHostNetwork }) =>
      hasHostNetwork !== true && nodes.some((node) => node.name === name && node.vendor === undefined),
  );
  const read = async (): Promise<NextHopsByRoute> => {
    const entries = linuxNodes.map(async ({ name, container }) => {
      const { State } = await docker.getContainer(container).inspect();
      // The comparison of the nodes reports a container that has stopped.
      return attempt(() => inNetnsOf(State.Pid, () => withNetlink((socket) => listNextHops(socket, name)))) ?? [];
    });
    return new Map((await Promise.all(entries)).flat());
  };
  const before = new Map([...(await read())].filter(([, hops]) => hops.length > 1));
  return async () => {
    if (before.size === 0) return undefined;
    for (const deadlineMs = performance.now() + SETTLE_TIMEOUT_MS; ; await sleep(POLL_INTERVAL_MS)) {
      const lost = describeLostHops(before, await read());
      if (lost === undefined || performance.now() > deadlineMs) return lost;
    }
  };
}

function listNextHops(socket: NetlinkSocket, node: string): readonly RouteEntry[] {
  const names = new Map(listLinks(socket).map(({ index, name }) => [index, name]));
  // The kernel lists the preferred route to a prefix first, and the last entry of a map wins.
  return readRoutes(socket)
    .toReversed()
    .map(({ table, prefix, hops }) => [
      nameRoute(node, table, prefix),
      hops.map(({ ifindex, gateway }) => [names.get(ifindex), gateway].filter(Boolean).join(' ')),
    ]);
}

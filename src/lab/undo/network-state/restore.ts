import { setTimeout as wait } from 'node:timers/promises';
import { joinFirst } from '../../../base/collections/lists.ts';
import type { NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { withNetlink, type NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { getLink, listLinks, setLinkUp } from '../../../base/linux/rtnetlink/link.ts';
import type { SavedNetwork } from '../undo-action.ts';
import type { UndoNode } from '../undo-context.ts';
import { buildAddressRequests } from './addresses.ts';
import { buildConnectedRouteDeletions } from './connected-routes.ts';
import { sendEachRequest } from './messages.ts';
import { buildNeighborRequests } from './neighbors.ts';
import { buildNextHopGroupRequests, listNextHops, buildNextHopRequests, parseNextHop } from './next-hops.ts';
import { listRoutes, parseRoute } from './route-message.ts';
import { buildRouteRequests } from './routes.ts';
import { buildRuleRequests } from './rules.ts';
import { monotonicMs } from './save.ts';

/**
 * How long to retry rejected objects. A next-hop object needs carrier, and a route with an IPv6 `src` must wait for
 * duplicate address detection.
 */
export const RESTORE_TIMEOUT_MS = 5000;
export const RESTORE_POLL_MS = 50;
const MAX_SHOWN_ERRORS = 3;

/**
 * Adds the saved addresses, neighbor entries, rules, next hops and routes that are missing from the node, and names them.
 * @throws if the kernel still rejects some of them after a few seconds; all others are restored
 */
export async function restoreNetwork(
  node: Pick<UndoNode, 'inNet'>,
  saved: Partial<SavedNetwork>,
): Promise<readonly string[]> {
  const changes = new Set<string>();
  const deadlineMs = monotonicMs() + RESTORE_TIMEOUT_MS;
  for (let previousErrorCount = Infinity; ;) {
    const errors = node.inNet(() => withNetlink((socket) => restoreOnce(socket, saved, changes)));
    if (errors.length === 0) return [...changes];
    // Retry immediately as long as the error count falls, because a gateway may be reachable only through a route that
    // was just added.
    if (errors.length >= previousErrorCount) {
      if (monotonicMs() > deadlineMs) throw new Error(formatRestoreErrors(errors));
      await wait(RESTORE_POLL_MS);
    }
    previousErrorCount = errors.length;
  }
}

export function formatRestoreErrors(errors: readonly string[]): string {
  return `could not restore ${joinFirst(errors, MAX_SHOWN_ERRORS, '; ')}`;
}

/** Makes one attempt, and returns its errors. The names of the restored objects are added to `changes`. */
export function restoreOnce(
  socket: NetlinkSocket,
  saved: Partial<SavedNetwork>,
  changes: Set<string> = new Set(),
): readonly string[] {
  const send = (requests: readonly NetlinkRequest[]): readonly string[] => sendEachRequest(socket, requests, changes);
  const decode = (bodies: readonly string[] = []): readonly Buffer[] =>
    bodies.map((body) => Buffer.from(body, 'base64'));
  const elapsedS = Math.floor((monotonicMs() - (saved.savedAtMs ?? monotonicMs())) / 1000);
  const links = listLinks(socket);
  const upInterfaces = new Set(links.filter(({ adminUp }) => adminUp).map(({ index }) => index));
  // Querying a link makes the kernel apply a pending carrier change immediately.
  for (const { index, name } of links) socket.get([getLink(index, undefined, name)], () => null);
  const addresses = decode(saved.addresses).filter((body) => upInterfaces.has(body.readUInt32LE(4)));
  const nextHops = decode(saved.nextHops).map(parseNextHop);
  const wasDown = (index: number): boolean =>
    saved.stacked?.some((each) => each.index === index && !each.wasUp) === true;
  const toTakeDown = links.filter(({ index, adminUp }) => adminUp && wasDown(index));
  const errors = [
    ...send(
      toTakeDown.map(({ index, name }) => ({
        ...setLinkUp(index, false, name),
        description: `the down state of ${name}`,
      })),
    ),
    ...send(buildAddressRequests(addresses, elapsedS)),
    ...send(buildNeighborRequests(socket, decode(saved.neighbors), upInterfaces)),
    ...send(buildRuleRequests(decode(saved.rules))),
    ...send(buildNextHopRequests(nextHops, listNextHops(socket), upInterfaces)),
    ...send(buildNextHopGroupRequests(nextHops, listNextHops(socket))),
  ];
  const missingNextHops = new Set(nextHops.map(({ id }) => id));
  for (const { id } of listNextHops(socket)) missingNextHops.delete(id);
  const conditions = {
    currentRoutes: listRoutes(socket),
    upInterfaces,
    missingNextHops,
    elapsedS,
    replaces: saved.replacesRoutes,
  };
  const routes = buildRouteRequests(decode(saved.routes).map(parseRoute), conditions);
  errors.push(...send(routes));
  if (errors.length > 0) return errors;
  // Delete unwanted connected routes last, because the kernel accepts a gateway only while it has a route to that
  // gateway.
  return send(buildConnectedRouteDeletions(socket, saved.withoutConnectedRoute ?? []));
}

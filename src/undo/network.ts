import { NetlinkError, withNetlink, type NetlinkSocket } from '../host/netlink-socket.ts';
import { NftError, Nftables } from '../host/nftables.ts';
import { deleteQdisc } from '../host/qdisc.ts';
import { decodeLink, dumpLinks, setLinkUp, setQueueLength } from '../host/rtnetlink-link.ts';
import { restoreNetwork } from './network-state/restore.ts';
import type { UndoActOf } from './undo-act.ts';
import type { UndoNode } from './undo-place.ts';

type InNet = Pick<UndoNode, 'name' | 'inNet'>;

/** A route socket in the network namespace of a node; synchronous. */
export function withSocket<T>(node: InNet, body: (socket: NetlinkSocket) => T): T {
  return node.inNet(() => withNetlink(body));
}

/** Commands of nftables in a node, as one transaction. */
export function runNft(node: InNet, commands: string): void {
  node.inNet(() => {
    const nft = new Nftables();
    try {
      nft.run(commands);
    } catch (error) {
      if (error instanceof NftError) throw new Error(`${node.name}: ${error.message}`);
      throw error;
    } finally {
      nft.close();
    }
  });
}

export async function raiseInterface(
  act: UndoActOf<'interface-up'>,
  node: UndoNode,
): Promise<string> {
  const name = `${node.name}:${act.interface}`;
  if (!act.wasUp) return `${name} was already down before the fault`;
  const exists = withSocket(node, (socket) => {
    const links = socket.dump(dumpLinks(), decodeLink);
    // a node that was off meanwhile has been given everything anew
    if (!links.some(({ index }) => index === act.index)) return false;
    socket.request([setLinkUp(act.index, true, name)]);
    for (const { index, wasUp } of act.stacked ?? []) {
      const link = links.find((each) => each.index === index);
      if (link !== undefined && !wasUp) socket.request([setLinkUp(index, false, link.name)]);
    }
    return true;
  });
  if (exists) await restoreNetwork(node, act);
  return `${name} up`;
}

export async function restoreRoutes(
  act: UndoActOf<'restore-routes'>,
  node: UndoNode,
): Promise<string> {
  await restoreNetwork(node, act);
  return `${node.name}: restored the routes to ${act.prefix}`;
}

export function removeTable({ table }: UndoActOf<'remove-table'>, node: UndoNode): string {
  // that deletes it whether it is there or not
  runNft(node, `table ${table} {}; delete table ${table}`);
  return `${node.name}: nft delete table ${table}`;
}

export function removeQdisc(act: UndoActOf<'remove-qdisc'>, node: UndoNode): string {
  const { handle, parent } = act;
  withSocket(node, (socket) => {
    const links = socket.dump(dumpLinks(), decodeLink);
    const device = links.find(({ name }) => name === act.interface)?.index;
    // what stands there with another handle (EINVAL) is not ours
    const nothing = ['ENOENT', 'EINVAL'];
    if (device === undefined) return;
    request(socket, deleteQdisc({ device, handle, parent }), nothing);
    if (act.queueLength !== undefined)
      socket.request([setQueueLength(device, act.queueLength, act.interface)]);
  });
  return `${node.name}:${act.interface}: fault qdisc removed`;
}

function request(
  socket: NetlinkSocket,
  what: Parameters<NetlinkSocket['request']>[0][number],
  unless: readonly string[],
): void {
  try {
    socket.request([what]);
  } catch (error) {
    if (!(error instanceof NetlinkError) || !unless.includes(error.code)) throw error;
  }
}

import { joinFirst } from '../../base/collections/lists.ts';
import { withNetlink, type NetlinkSocket } from '../../base/linux/netlink/socket.ts';
import { NftError, Nftables } from '../../base/linux/nftables/nftables.ts';
import { deletePassFilter } from '../../base/linux/rtnetlink/ingress-filter.ts';
import { deleteQdisc } from '../../base/linux/rtnetlink/qdisc.ts';
import { setLinkUp, setQueueLength, listLinks } from '../../base/linux/rtnetlink/link.ts';
import { withFile } from '../../base/linux/fs/with-file.ts';
import { inNetns } from '../../base/linux/syscall/namespaces.ts';
import { catchError } from '../../base/errors/catch-error.ts';
import { restoreNetwork } from './network-state/restore.ts';
import type { UndoActionOf } from './undo-action.ts';
import type { UndoNode } from './undo-context.ts';

const MAX_SHOWN_REPAIRS = 10;

type NodeNetworkAccess = Pick<UndoNode, 'name' | 'inNet'>;

/** Runs `body` synchronously in the network namespace of a process. */
export function inNetnsOf<T>(pid: number, body: () => T): T {
  return withFile(`/proc/${pid}/ns/net`, 'r', (fd) => inNetns(fd, body));
}

/** Runs `body` synchronously with an rtnetlink socket in a node's network namespace. */
export function withNodeNetlink<T>(node: NodeNetworkAccess, body: (socket: NetlinkSocket) => T): T {
  return node.inNet(() => withNetlink(body));
}

/** Runs nftables commands in a node, as one transaction. */
export function runNft(node: NodeNetworkAccess, commands: string): void {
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

/** Brings an interface up again, like `ip link set up`. */
export async function restoreInterface(action: UndoActionOf<'interface-up'>, node: UndoNode): Promise<string> {
  const name = `${node.name}:${action.interface}`;
  if (!action.wasUp) return `${name} was already down before the fault`;
  const exists = withNodeNetlink(node, (socket) => {
    // A node that was powered off in the meantime has new, fully configured interfaces.
    if (!listLinks(socket).some(({ index }) => index === action.index)) return false;
    socket.request([setLinkUp(action.index, true, name)]);
    return true;
  });
  if (exists && action.routes !== undefined) await restoreNetwork(node, action);
  return `${name} up`;
}

/** Returns '' if nothing was missing. */
export async function repairNetwork(action: UndoActionOf<'repair-network'>, node: UndoNode): Promise<string> {
  const restored = await restoreNetwork(node, action);
  if (restored.length === 0) return '';
  return `${node.name}:${action.interface} lost configuration when its link went down. After the test, chaos restored: ${joinFirst(restored, MAX_SHOWN_REPAIRS, ', ')}`;
}

export async function restoreRoutes(action: UndoActionOf<'restore-routes'>, node: UndoNode): Promise<string> {
  await restoreNetwork(node, action);
  return `${node.name}: restored the routes to ${action.prefix}`;
}

export function removeTable({ table }: UndoActionOf<'remove-table'>, node: UndoNode): string {
  // Declaring the table first makes the deletion succeed even if it does not exist.
  runNft(node, `table ${table} {}; delete table ${table}`);
  return `${node.name}: nft delete table ${table}`;
}

export function removeQdisc(action: UndoActionOf<'remove-qdisc'>, node: UndoNode): string {
  const { handle, parent } = action;
  withNodeNetlink(node, (socket) => {
    const links = listLinks(socket);
    const device = links.find(({ name }) => name === action.interface)?.index;
    if (device === undefined) return;
    // EINVAL means that the qdisc has another handle, so chaos did not create it.
    catchError(['ENOENT', 'EINVAL'], () => socket.request([deleteQdisc({ ifindex: device, handle, parent })]));
    if (action.queueLength !== undefined)
      socket.request([setQueueLength(device, action.queueLength, action.interface)]);
  });
  return `${node.name}:${action.interface}: fault qdisc removed`;
}

export function restoreTaps(action: UndoActionOf<'restore-taps'>, node: UndoNode): string {
  withNodeNetlink(node, (socket) => {
    for (const { index } of listLinks(socket).filter(({ name }) => action.taps.includes(name))) {
      // EINVAL means that the tap was created again, and has no such filter or no qdisc.
      catchError(['ENOENT', 'EINVAL'], () => socket.request([deletePassFilter(index)]));
    }
  });
  removeTable({ ...action, do: 'remove-table' }, node);
  return `${node.name}: tc redirects the frames of ${action.taps.join(', ')} again`;
}

import { fstatSync } from 'node:fs';
import { catchError } from '../../../base/errors/catch-error.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { processesInNode } from '../../../base/linux/process/processes.ts';
import { flushConnections } from '../../../base/linux/netlink/conntrack.ts';
import {
  getForeignLowerIndex,
  readLinkSettings,
  resetLinkRequests,
  type LinkSettings,
} from '../../../base/linux/rtnetlink/link-settings.ts';
import { NetlinkError, withNetlink, type NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { Nftables } from '../../../base/linux/nftables/nftables.ts';
import { collectCommandResult, spawnInNamespaces } from '../../../base/linux/process/spawn.ts';
import { deleteLink, listLinks, moveAndRenameLink, moveLink, setLinkUp } from '../../../base/linux/rtnetlink/link.ts';
import { createNamespaces, inNetns } from '../../../base/linux/syscall/namespaces.ts';
import { openFile } from '../../../base/linux/fs/with-file.ts';
import type { LabContext, NodeInitExit, StartedNode } from '../lab.ts';

/** The callbacks that every driver provides for powering a node off and on. */
export interface PowerHooks {
  /** The node's interfaces that are link endpoints. */
  readonly linkInterfaces: readonly string[];
  /** Sets whether the peers of the node's links have carrier. */
  setPeerCarrier(alive: boolean): void;
  /**
   * Removes the peers' carrier, and resolves when no frame of the node can reach them. Only then may its processes be
   * killed, because the kernel closes their connections.
   */
  disconnect(): Promise<void>;
  /** Sets the sysctls, before the interfaces exist. */
  prepareNetns(): void;
  /** Writes the files, starts the daemons and runs the `exec` lines. */
  startServices(): Promise<void>;
  beforePowerOff(): void;
  /** Logs a power change. `exit` is set only if the node went down without chaos turning it off. */
  onPowerChange(isOn: boolean, exit?: NodeInitExit): void;
}

/** Creates the callbacks that are the same for every driver. */
export function createCommonPowerHooks(
  { name, level }: Pick<StartedNode, 'name' | 'level'>,
  linkInterfaces: readonly string[],
  context: LabContext,
): Omit<PowerHooks, 'prepareNetns' | 'startServices'> {
  const { linkNamespace } = context;
  return {
    linkInterfaces,
    setPeerCarrier: (alive) => linkNamespace.setNodeAlive(name, alive),
    disconnect: () => {
      linkNamespace.setNodeAlive(name, false);
      return linkNamespace.flush();
    },
    beforePowerOff: () => context.beforePowerOff?.(name),
    onPowerChange: (isOn, end) =>
      context.onEvent(
        isOn ? { type: 'node-up', node: name, level } : { type: 'node-down', node: name, ...(end && { end }) },
      ),
  };
}

/** Creates the network namespace that holds a node's link interfaces while it is powered off. Returns its descriptor. */
export function createParkingNamespace(): number {
  return createNamespaces({ files: false, pid: false }, () => undefined).net;
}

/**
 * Reads the settings of the given interfaces and of the loopback in the current network namespace. Call it before the
 * node can change them.
 */
export function readInitialLinks(interfaceNames: readonly string[]): readonly LinkSettings[] {
  return withNetlink(readLinkSettings).filter(({ name }) => name === 'lo' || interfaceNames.includes(name));
}

/** Returns the original names of the interfaces that are no longer in the current network namespace. */
export function findMissingLinks(initialSettings: readonly LinkSettings[]): readonly string[] {
  const present = new Set(withNetlink(readLinkSettings).map(({ index }) => index));
  return initialSettings.filter(({ index }) => !present.has(index)).map(({ name }) => name);
}

/** Restores the initial settings of the interfaces in the current network namespace, matching them by name. */
function resetLinks(initialSettings: readonly LinkSettings[]): void {
  withNetlink((socket) => {
    const requests = readLinkSettings(socket).flatMap((link) => {
      const original = initialSettings.find(({ name }) => name === link.name);
      return original === undefined ? [] : resetLinkRequests(link, original);
    });
    socket.request(requests);
  });
}

/**
 * Deletes the interfaces in a node's nested network namespaces that are stacked on its link interfaces, such as the
 * macvlan of a container. Closing sockets keep such a namespace alive, and would use the link after the next boot. Call
 * it before the node's processes are killed, because the namespaces are found through them.
 */
export function detachNestedNamespaces(
  node: Pick<StartedNode, 'netnsFd' | 'initPid'>,
  initialSettings: readonly LinkSettings[],
): void {
  const visited = new Set([fstatSync(node.netnsFd).ino]);
  const isStacked = (link: LinkSettings): boolean =>
    initialSettings.some(({ index, name }) => name !== 'lo' && index === getForeignLowerIndex(link));
  for (const { pid } of processesInNode(node)) {
    using netns = readOrDefault(undefined, () => openFile(`/proc/${pid}/ns/net`, 'r'));
    if (netns === undefined) continue;
    const { ino } = fstatSync(netns.fd);
    if (!visited.has(ino))
      inNetns(netns.fd, () => withNetlink((socket) => deleteLinks(socket, readLinkSettings(socket).filter(isStacked))));
    visited.add(ino);
  }
}

function deleteLinks(socket: NetlinkSocket, links: readonly Pick<LinkSettings, 'index' | 'name'>[]): void {
  for (const { index, name } of links) {
    // Deleting one end of a pair also deletes the other, and some kernel devices cannot be deleted.
    catchError(NetlinkError, () => socket.request([deleteLink(index, name)]));
  }
}

/** Removes the configuration that does not depend on a link interface. */
const FLUSH_COMMANDS = `address flush dev lo
link set lo down
route flush table all
xfrm policy flush
link set lo up
`;

/**
 * Clears the network namespace of a node that was powered off. The next boot gets a new namespace, but observers read
 * this one until then, and must see that the node has no addresses, routes or connections. The link interfaces in
 * `initialSettings` move to the parking namespace under their original names.
 */
export async function clearNetworkNamespace(
  netnsFd: number,
  parkingNetnsFd: number = netnsFd,
  initialSettings: readonly LinkSettings[] = [],
): Promise<void> {
  inNetns(netnsFd, () => {
    removeInterfaces(parkingNetnsFd, initialSettings);
    flushNetfilter();
  });
  const argv = ['ip', '-force', '-batch', '-'];
  await collectCommandResult(spawnInNamespaces({ net: netnsFd }, {}, argv), argv, { input: FLUSH_COMMANDS });
}

function removeInterfaces(parkingNetnsFd: number, initialSettings: readonly LinkSettings[]): void {
  const missing = findMissingLinks(initialSettings);
  const linkInterfaces = initialSettings.filter(({ name }) => name !== 'lo' && !missing.includes(name));
  withNetlink((socket) => {
    // Move them by index, because the node may have renamed them.
    socket.request(
      linkInterfaces.map(({ index, name }) => moveAndRenameLink(index, { name, netnsFd: parkingNetnsFd })),
    );
    deleteLinks(
      socket,
      listLinks(socket).filter(({ name }) => name !== 'lo'),
    );
  });
}

function flushNetfilter(): void {
  const nft = new Nftables();
  nft.run('flush ruleset');
  nft.close();
  // The kernel may have no connection tracking.
  catchError(NetlinkError, flushConnections);
}

/** Resets the parked interfaces and moves them back to their node. They stay connected to their veth peers. */
export function unparkInterfaces(
  parkingNetnsFd: number,
  nodeNetnsFd: number,
  initialSettings: readonly LinkSettings[],
  interfaceNames: readonly string[],
): void {
  inNetns(parkingNetnsFd, () => {
    resetLinks(initialSettings);
    withNetlink((socket) => {
      const links = listLinks(socket).filter(({ name }) => interfaceNames.includes(name));
      socket.request(links.map(({ index, name }) => moveLink(index, nodeNetnsFd, name)));
    });
  });
}

export function setInterfacesUp(interfaceNames: readonly string[]): void {
  withNetlink((socket) => {
    const links = listLinks(socket).filter(({ name }) => interfaceNames.includes(name));
    socket.request(links.map(({ index, name }) => setLinkUp(index, true, name)));
  });
}

import { readFileSync } from 'node:fs';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import {
  countInvalidPackets,
  decodeConnection,
  listConnections,
  subscribeToConnections,
} from '../../../base/linux/netlink/conntrack.ts';
import { OutgoingFlowMonitor } from '../../../base/linux/packet/outgoing-flows.ts';
import { withNetlink } from '../../../base/linux/netlink/socket.ts';
import { readRoutes } from '../../../base/linux/rtnetlink/route.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { ROUTE_TABLE } from '../../../base/net/route.ts';
import type { TrackedConnection } from '../../../base/net/tracked-connection.ts';
import { instancePath } from '../signal-path.ts';
import { watchTables, type KernelTable } from '../tables/watch-tables-runtime.ts';
import { UnknownReasons } from '../unknown-reasons.ts';
import type { StartWatch, WatchContext } from '../watch.ts';
import { getConnectionPhase } from './tracked-connection.ts';
import { ConntrackReducer } from './conntrack-reducer.ts';
import { getConntrackNodes, type ConntrackParams } from './conntrack.ts';

/**
 * The kernel's conntrack table. It is polled in addition to its events, because the kernel sends no event for packet
 * counters, for entries that have timed out, or for entries that were created before anything subscribed.
 */
const CONNTRACK_TABLE: KernelTable<TrackedConnection> = {
  subscribe: subscribeToConnections,
  dump: listConnections,
  decode: (event) => [decodeConnection(event)],
  hasChanged: ({ tcpState: before }, { tcpState: after }) =>
    before !== null && after !== null && getConnectionPhase(before) !== getConnectionPhase(after),
  maxEventsPerSecond: 20_000,
};

/** Starts the `conntrack` observer. */
export const startConntrack: StartWatch<ConntrackParams> = (params, context) => {
  const { id, lab, linkNamespace } = context;
  const nodes = getConntrackNodes(params, lab.topology);
  const invalidCountPublishers = nodes.map((node) => createInvalidCountPublisher(lab.node(node), context));
  const unknownReasons = new UnknownReasons(context);
  const reducer = new ConntrackReducer(id, params, lab.topology, context.set, unknownReasons.report);
  const activeNodes = [...nodes];
  const readLocalRoutes = (): void => {
    for (const node of activeNodes) reducer.onLocalRoutes(node, readLocalPrefixes(lab.node(node)));
  };
  readLocalRoutes();
  const taps = (params.pair ?? []).map((node) => tapEgress(lab.node(node), reducer, context));
  const sampler = context.openSampler(params.poll);
  const readNodes = (): void => {
    const nowNs = linkNamespace.now();
    sampler.sampled({ fromNs: nowNs, toNs: nowNs }, () => invalidCountPublishers.forEach((publish) => publish()));
    readLocalRoutes();
    for (const tap of taps) tap.read();
  };
  context.every(params.poll, readNodes, linkNamespace.now());
  context.beforeTimeline(readNodes);
  const accountingWarnings = (params.pair ?? [])
    .filter((node) => !isAccountingEnabled(lab.node(node)))
    .map((node) => `${node} has conntrack accounting disabled: set its sysctl net.netfilter.nf_conntrack_acct to 1`);
  if (accountingWarnings.length > 0) reducer.onAccountingDisabled();
  for (const warning of accountingWarnings) {
    context.emit(linkNamespace.now(), { type: 'notice', message: `${id}.survived is unknown. ${warning}` });
  }

  const tables = watchTables({ ...CONNTRACK_TABLE, pollNs: params.poll }, nodes, reducer, context);
  return {
    onReport(report) {
      tables.onReport(report);
      if (report.type === 'address') reducer.onAddress(report);
    },
    intervalNs: params.poll,
    poll() {
      readNodes();
      return tables.waitUntilKnown(linkNamespace.now());
    },
    explain: () => unknownReasons.all,
    explainAbsence: (path) => reducer.explainAbsence(path),
    stop() {
      invalidCountPublishers.length = 0;
      activeNodes.length = 0;
      for (const tap of taps.splice(0)) tap.close();
      return tables.stop();
    },
  };
};

/** Reports the packets that leave a firewall, across its restarts. */
function tapEgress(
  node: StartedNode,
  reducer: ConntrackReducer,
  { linkNamespace }: WatchContext,
): { read(): void; close(): void } {
  const open = (): OutgoingFlowMonitor => node.inNet(() => new OutgoingFlowMonitor());
  let flowMonitor = open();
  const read = (): void => reducer.onEgress(node.name, flowMonitor.read(), linkNamespace.now());
  const stopFollowing = node.onNetnsReplaced?.(() => {
    read();
    flowMonitor.close();
    flowMonitor = open();
  });
  return {
    read,
    close() {
      stopFollowing?.();
      flowMonitor.close();
    },
  };
}

/** Returns a function that updates a node's `invalid` signal. */
function createInvalidCountPublisher(node: StartedNode, { id, linkNamespace, set }: WatchContext): () => void {
  let last = readInvalidPacketCount(node);
  let total = 0;
  node.onNetnsReplaced?.(() => {
    last = 0;
  });
  return () => {
    const count = readInvalidPacketCount(node);
    total += count - last;
    last = count;
    set(instancePath(`${id}.invalid`, node.name), total, linkNamespace.now());
  };
}

function readInvalidPacketCount(node: StartedNode): number {
  try {
    return node.inNet(countInvalidPackets);
  } catch (cause) {
    const message = `cannot read the conntrack table of ${node.name}: ${errorMessage(cause)}`;
    const hint = 'use --kernel embedded, or run as root: modprobe nf_conntrack_netlink';
    throw new ChaosError('cannot-run-here', message, { cause, hint });
  }
}

/**
 * Returns the prefixes of local routes in the local and main tables. Local routes in other tables apply only to the
 * packets that a policy rule selects, as with a transparent proxy.
 */
function readLocalPrefixes(node: StartedNode): readonly string[] {
  return node
    .inNet(() => withNetlink(readRoutes))
    .filter(({ action, table }) => action === 'local' && (table === ROUTE_TABLE.LOCAL || table === ROUTE_TABLE.MAIN))
    .map(({ prefix }) => prefix);
}

function isAccountingEnabled(node: StartedNode): boolean {
  const path = '/proc/sys/net/netfilter/nf_conntrack_acct';
  return node.inNet(() => readOrDefault(false, () => readFileSync(path, 'utf8').trim() === '1'));
}

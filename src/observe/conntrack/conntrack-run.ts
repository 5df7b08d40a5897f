import { readFileSync } from 'node:fs';
import { ChaosError, messageOf } from '../../errors.ts';
import { ifThere } from '../../host/absent.ts';
import {
  countInvalidPackets,
  decodeConnection,
  listConnections,
  subscribeToConnections,
} from '../../host/ctnetlink.ts';
import { LeavingPackets } from '../../host/leaving-packets.ts';
import { withNetlink } from '../../host/netlink-socket.ts';
import { readRoutes } from '../../host/rtnetlink-route.ts';
import type { StartedNode } from '../../lab/lab.ts';
import { TABLE } from '../../route.ts';
import { instance } from '../signal-path.ts';
import { watchTables, type KernelTable } from '../tables/tables-run.ts';
import { UnknownReasons } from '../unknown-reasons.ts';
import type { StartWatch, WatchContext } from '../watch.ts';
import { phaseOf, type ConnectionSeen } from './connection-seen.ts';
import { ConntrackReducer } from './conntrack-reducer.ts';
import { trackingNodes, type ConntrackParams } from './conntrack.ts';

/** Polled as well: no event tells of counters, of an entry that has timed out, or of one that is older than every listener. */
const CONNECTIONS: KernelTable<ConnectionSeen> = {
  subscribe: subscribeToConnections,
  dump: listConnections,
  decode: (event) => [decodeConnection(event)],
  hasChanged: ({ tcpState: before }, { tcpState: after }) =>
    before !== null && after !== null && phaseOf(before) !== phaseOf(after),
  mostEventsPerSecond: 20_000,
};

export const startConntrack: StartWatch<ConntrackParams> = (params, context) => {
  const { id, lab, room } = context;
  const nodes = trackingNodes(params, lab.topology);
  const counters = nodes.map((node) => invalidCounter(lab.node(node), context));
  const tellInvalid = (): void => {
    for (const tell of counters) tell();
  };
  context.every(params.poll, tellInvalid, room.now());

  const unknowns = new UnknownReasons(context);
  const reducer = new ConntrackReducer(id, params, lab.topology, context.set, unknowns.report);
  const running = [...nodes];
  const readLocalRoutes = (): void => {
    for (const node of running) reducer.onLocalRoutes(node, localPrefixes(lab.node(node)));
  };
  readLocalRoutes();
  context.every(params.poll, readLocalRoutes, room.now());
  const taps = (params.pair ?? []).map((node) => tapLeaving(lab.node(node), reducer, context));
  const readTaps = (): void => {
    for (const tap of taps) tap.read();
  };
  context.every(params.poll, readTaps, room.now());
  const uncounted = (params.pair ?? [])
    .filter((node) => !countsPackets(lab.node(node)))
    .map(
      (node) =>
        `${node} has conntrack accounting disabled: set its sysctl net.netfilter.nf_conntrack_acct to 1`,
    );
  if (uncounted.length > 0) reducer.onUncounted();
  for (const why of uncounted) {
    context.emit(room.now(), { type: 'notice', message: `${id}.survived is unknown. ${why}` });
  }

  const tables = watchTables({ ...CONNECTIONS, pollNs: params.poll }, nodes, reducer, context);
  return {
    onReport(report) {
      tables.onReport(report);
      if (report.type === 'address') reducer.onAddress(report);
    },
    known(toNs) {
      tellInvalid();
      readTaps();
      return tables.known(toNs);
    },
    explain: () => unknowns.all,
    stop() {
      counters.length = 0;
      running.length = 0;
      for (const tap of taps.splice(0)) tap.close();
      return tables.stop();
    },
  };
};

/** Reports the packets that leave a firewall, through its restarts. */
function tapLeaving(
  node: StartedNode,
  reducer: ConntrackReducer,
  { room }: WatchContext,
): { read(): void; close(): void } {
  const open = (): LeavingPackets => node.inNet(() => new LeavingPackets());
  let packets = open();
  const read = (): void => reducer.onLeaving(node.name, packets.read(), room.now());
  const stopFollowing = node.onNetnsReplaced?.(() => {
    read();
    packets.close();
    packets = open();
  });
  return {
    read,
    close() {
      stopFollowing?.();
      packets.close();
    },
  };
}

/** Gives what sets a node's signal `invalid`. */
function invalidCounter(node: StartedNode, { id, room, set }: WatchContext): () => void {
  let last = readInvalid(node);
  let total = 0;
  node.onNetnsReplaced?.(() => {
    last = 0;
  });
  return () => {
    const count = readInvalid(node);
    total += count - last;
    last = count;
    set(instance(`${id}.invalid`, node.name), total, room.now());
  };
}

function readInvalid(node: StartedNode): number {
  try {
    return node.inNet(countInvalidPackets);
  } catch (cause) {
    const message = `cannot read the conntrack table of ${node.name}: ${messageOf(cause)}`;
    const hint = 'use --kernel embedded, or run modprobe nf_conntrack_netlink as root';
    throw new ChaosError('cannot-run-here', message, { cause, hint });
  }
}

/** Local routes in other tables apply only to the packets that a rule selects, as with a transparent proxy. */
function localPrefixes(node: StartedNode): readonly string[] {
  return node
    .inNet(() => withNetlink(readRoutes))
    .filter(
      ({ action, table }) => action === 'local' && (table === TABLE.LOCAL || table === TABLE.MAIN),
    )
    .map(({ prefix }) => prefix);
}

function countsPackets(node: StartedNode): boolean {
  const path = '/proc/sys/net/netfilter/nf_conntrack_acct';
  return node.inNet(() => ifThere(false, () => readFileSync(path, 'utf8').trim() === '1'));
}

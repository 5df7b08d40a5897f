import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { DaemonSession } from '../clients/daemon-session.ts';
import { findRedisAddress } from '../clients/listening-sockets-runtime.ts';
import { reportUnobservedDaemons, runsProgram } from '../clients/unobserved-daemons-runtime.ts';
import { UnknownReasons } from '../unknown-reasons.ts';
import type { StartWatch } from '../watch.ts';
import { openPostgresSession } from './postgres-runtime.ts';
import { openRedisSession } from './redis-runtime.ts';
import { ReplicationReducer } from './replication-reducer.ts';
import { getReplicatingImage, getServerNodes, type ReplicatingImage, type ReplicationParams } from './replication.ts';
import { startPolling } from '../clients/polling-runtime.ts';
import type { ReplicationStatus } from './replication-status.ts';

const SESSION_OPENERS: Readonly<Record<ReplicatingImage, (node: StartedNode) => DaemonSession<ReplicationStatus>>> = {
  postgres: openPostgresSession,
  redis: openRedisSession,
};

const SERVER_DETECTORS: Readonly<Record<ReplicatingImage, (node: StartedNode) => boolean>> = {
  postgres: (node) => runsProgram(node, /^(?:postgres|postmaster)$/),
  redis: (node) => findRedisAddress(node, 'server') !== null,
};

/** Starts the `replication` observer, which polls each database server. */
export const startReplication: StartWatch<ReplicationParams> = (params, context) => {
  const nodes = getServerNodes(params, context.lab.topology);
  const hasExplicitServerList = params.nodes !== undefined;
  const { report } = new UnknownReasons(context);
  const reducer = new ReplicationReducer(context.id, nodes, context.set, hasExplicitServerList, report);
  if (!hasExplicitServerList) {
    const images = nodes.map((name) => getReplicatingImage(context.lab.node(name).topology)!);
    const daemons = new Map(images.map((image) => [image, SERVER_DETECTORS[image]]));
    reportUnobservedDaemons(nodes, daemons, reducer.onUnobserved.bind(reducer), context);
  }
  const openSession = (node: StartedNode): DaemonSession<ReplicationStatus> =>
    SESSION_OPENERS[getReplicatingImage(node.topology)!](node);
  return startPolling({ nodes, pollNs: params.poll, openSession, reducer }, context);
};

import type { StartedNode } from '../../lab/lab.ts';
import type { DaemonSession } from '../clients/daemon-session.ts';
import { findRedisAddress } from '../clients/listening-sockets-runtime.ts';
import { reportUnobservedDaemons, runsProgram } from '../clients/unobserved-daemons-runtime.ts';
import type { StartWatch } from '../watch.ts';
import { openPostgres } from './postgres-runtime.ts';
import { openRedis } from './redis-runtime.ts';
import { ReplicationReducer } from './replication-reducer.ts';
import {
  getReplicatingImage,
  getServerNodes,
  type ReplicatingImage,
  type ReplicationParams,
} from './replication.ts';
import { startPolling } from '../clients/polling-runtime.ts';
import type { ReplicationStatus } from './replication-status.ts';

const SESSIONS: Readonly<
  Record<ReplicatingImage, (node: StartedNode) => DaemonSession<ReplicationStatus>>
> = { postgres: openPostgres, redis: openRedis };

const RUNS_SERVER: Readonly<Record<ReplicatingImage, (node: StartedNode) => boolean>> = {
  postgres: (node) => runsProgram(node, /^(?:postgres|postmaster)$/),
  redis: (node) => findRedisAddress(node, 'server') !== null,
};

export const startReplication: StartWatch<ReplicationParams> = (params, context) => {
  const nodes = getServerNodes(params, context.lab.topology);
  const areListed = params.nodes !== undefined;
  const reducer = new ReplicationReducer(context.id, nodes, context.set, areListed);
  if (!areListed) {
    const images = nodes.map((name) => getReplicatingImage(context.lab.node(name).topology)!);
    const daemons = new Map(images.map((image) => [image, RUNS_SERVER[image]]));
    reportUnobservedDaemons(nodes, daemons, reducer.onUnobserved.bind(reducer), context);
  }
  return Promise.resolve(
    startPolling(
      {
        nodes,
        pollNs: params.poll,
        open: (node) => SESSIONS[getReplicatingImage(node.topology)!](node),
        reducer,
      },
      context,
    ),
  );
};

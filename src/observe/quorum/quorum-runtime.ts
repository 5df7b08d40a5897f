import { isListening } from '../../linux/process/processes.ts';
import type { StartedNode } from '../../lab/lab.ts';
import { toHostAddress } from '../../net/ip-prefix.ts';
import { openCorosync } from './corosync-runtime.ts';
import { openEtcd } from './etcd-runtime.ts';
import { openGalera } from './galera-runtime.ts';
import type { DaemonSession } from '../clients/daemon-session.ts';
import { findRedisAddress } from '../clients/listening-sockets-runtime.ts';
import { reportUnobservedDaemons, runsProgram } from '../clients/unobserved-daemons-runtime.ts';
import type { StartWatch } from '../watch.ts';
import { QuorumReducer, type QuorumMemberStatus } from './quorum-reducer.ts';
import {
  getQuorumImage,
  hasLeader,
  getMemberNodes,
  getConfiguredMembership,
  type QuorumImage,
  type QuorumParams,
} from './quorum.ts';
import { openSentinel } from './sentinel-runtime.ts';
import { startPolling } from '../clients/polling-runtime.ts';

const SESSIONS: Readonly<
  Record<QuorumImage, (node: StartedNode) => DaemonSession<QuorumMemberStatus>>
> = {
  etcd: openEtcd,
  redis: openSentinel,
  corosync: openCorosync,
  mariadb: openGalera,
};

const GALERA_PORT = 4567;
const RUNS_MEMBER: Readonly<Record<QuorumImage, (node: StartedNode) => boolean>> = {
  etcd: (node) => runsProgram(node, /^etcd$/),
  redis: (node) => findRedisAddress(node, 'sentinel') !== null,
  corosync: (node) => runsProgram(node, /^corosync$/),
  mariadb: (node) =>
    isListening(node.initPid, GALERA_PORT) && runsProgram(node, /^(?:mariadb|mysql)d$/),
};

export const startQuorum: StartWatch<QuorumParams> = (params, context) => {
  const members = getMemberNodes(params, context.lab.topology);
  const nodes = new Map<string, string>();
  const findNodeByAddress = (address: string): string | undefined => nodes.get(address);
  const reducer = new QuorumReducer(context.id, members, context.set, {
    findNodeByAddress,
    hasLeader: hasLeader(members, context.lab.topology),
    getClusterKeys: (name) => getConfiguredMembership(context.lab.node(name).topology).clusterKeys,
  });
  if (params.nodes === undefined) {
    const images = members.map((name) => getQuorumImage(context.lab.node(name).topology)!);
    const daemons = new Map(images.map((image) => [image, RUNS_MEMBER[image]]));
    reportUnobservedDaemons(members, daemons, reducer.onUnobserved.bind(reducer), context);
  }
  const watch = startPolling(
    {
      nodes: members,
      pollNs: params.poll,
      open: (node) => SESSIONS[getQuorumImage(node.topology)!](node),
      reducer,
    },
    context,
  );
  return Promise.resolve({
    ...watch,
    onReport(report) {
      if (report.type !== 'address' || !report.present) return;
      nodes.set(toHostAddress(report.address), report.node);
    },
  });
};

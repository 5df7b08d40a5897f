import { z } from 'zod';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { SocketEndpoints } from '../../../base/linux/socket/socket-address.ts';
import { toLocalAddress } from '../clients/listening-sockets-runtime.ts';
import { JsonHttpSession } from '../clients/json-http-session-runtime.ts';
import { hasResponseData, type DaemonSession } from '../clients/daemon-session.ts';
import { runsProgram } from '../clients/unobserved-daemons-runtime.ts';
import { UnsupportedStateError } from '../unknown-reasons.ts';
import type { QuorumMemberStatus } from './quorum-reducer.ts';

/**
 * StatusResponse from etcd's rpc.proto, as its JSON gateway writes it. 64-bit numbers are strings, and zeros are
 * omitted.
 */
const statusSchema = z.object({
  header: z.object({ member_id: z.string(), cluster_id: z.string().optional() }),
  leader: z.string().default('0'),
  raftTerm: z.string().default('0'),
});

/** The state of the Raft library, which etcd publishes with Go's expvar package. */
const variablesSchema = z.object({ 'raft.status': z.object({ term: z.number() }) });

/** Opens a session that queries an etcd member's status. A member reports its status even without a leader. */
export function openEtcdSession(node: StartedNode): DaemonSession<QuorumMemberStatus> {
  const listenAddress = getClientAddress(node.topology.env['ETCD_LISTEN_CLIENT_URLS']);
  const session = new JsonHttpSession(node, listenAddress);
  let hasListened = false;
  let cancelCount = 0;
  return {
    async query() {
      const response = await session.query('/v3/maintenance/status', {});
      hasListened ||= response !== 'down';
      if (!hasListened && runsProgram(node, /^etcd$/)) {
        throw new UnsupportedStateError(
          `runs etcd, but not on port ${listenAddress.port}. Set ETCD_LISTEN_CLIENT_URLS to its client URL`,
        );
      }
      const status = hasResponseData(response) ? parseEtcdStatus(response.body) : response;
      if (!hasResponseData(status) || status.leader !== null) return status;
      // `raftTerm` is the term of the last applied entry, so it misses the elections that an isolated member starts.
      const cancelCountBefore = cancelCount;
      const variables = await session.query('/debug/vars');
      if (variables === 'down') return variables;
      // After a timeout, the status is too old.
      if (cancelCount > cancelCountBefore) return null;
      const term = variablesSchema.safeParse(variables?.body).data?.['raft.status'].term;
      return term === undefined ? { ...status, isTermLowerBound: true } : { ...status, term };
    },
    cancelQuery() {
      cancelCount++;
      session.cancelQuery();
    },
    close: () => session.close(),
  };
}

function parseEtcdStatus(body: unknown): QuorumMemberStatus | null {
  const parsed = statusSchema.safeParse(body);
  if (!parsed.success) return null;
  const { header, leader, raftTerm } = parsed.data;
  return {
    id: header.member_id,
    leader: leader === '0' ? null : leader,
    term: Number(raftTerm),
    ...(header.cluster_id !== undefined && { clusterKeys: [header.cluster_id] }),
  };
}

/** Returns etcd's client address: the first URL in its environment, or the default of the built-in image. */
function getClientAddress(urls = 'http://0.0.0.0:2379'): SocketEndpoints {
  // With the scheme `http`, the parser would drop the port 80.
  const { hostname, port } = new URL((urls.split(',')[0] ?? '').replace(/^https?:/u, 'tcp:'));
  const host = hostname.replace(/^\[|\]$/g, '');
  return { target: toLocalAddress(host), port: Number(port || 2379) };
}

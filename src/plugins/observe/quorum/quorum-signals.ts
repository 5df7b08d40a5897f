import { getSoftwareName } from '../../../model/topology/container/container-software.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { SignalSpec } from '../observer.ts';
import { createSignalBuilder } from '../signal-builder.ts';
import { instancePath } from '../signal-path.ts';
import { listNodeNames } from '../topology-queries.ts';

/** The role that a member reports. 'down' means that it is not running. */
const MEMBER_ROLES = ['leader', 'follower', 'no-leader', 'down'] as const;
export type MemberRole = (typeof MEMBER_ROLES)[number];

export function listQuorumSignals(
  id: string,
  pollNs: number,
  members: readonly string[],
  hasLeader: boolean,
  topology: Topology,
): readonly SignalSpec[] {
  const polledSignal = createSignalBuilder(pollNs);
  // Sentinels report the Redis master as their leader.
  const redisServers = listNodeNames(topology, (node) => getSoftwareName(node) === 'redis');
  // A sentinel follows a Redis server, and Galera has no leader.
  const followers = listNodeNames(topology, (node) => ['redis', 'mariadb'].includes(getSoftwareName(node)));
  const leaderSignals = [
    polledSignal.count(
      `${id}.leaders`,
      'members',
      'number of running nodes that claim to be the leader (for Sentinel, the master); more than 1 means that an old leader has not stepped down. A leader that is cut off still counts',
      Math.max(members.length, redisServers.length),
    ),
    polledSignal.state(
      `${id}.leader`,
      [...new Set([...members, ...redisServers]), 'none'],
      "the leader that a majority of all members follows, or 'none' if there is no such leader, or if it is not running or has stepped down. The members follow a leader that is cut off until their timeout",
    ),
    polledSignal.counter(
      `${id}.changes`,
      'elections',
      'number of elections that a majority has accepted, other than the first one',
    ),
  ];
  return [
    ...(hasLeader ? leaderSignals : []),
    polledSignal.count(`${id}.quorate`, 'members', 'number of members that report having quorum', members.length),
    polledSignal.count(
      `${id}.majorities`,
      'groups',
      'number of groups that each have quorum; more than 1 means split brain. A group does not count once some of its members have continued without it',
      members.length,
    ),
    polledSignal.count(
      `${id}.term`,
      'terms',
      'the highest term of any member; it increases with each election attempt (in Galera, with each membership change)',
    ),
    ...members.map((node) =>
      polledSignal.state(
        instancePath(`${id}.role`, node),
        MEMBER_ROLES.filter((role) => role !== 'leader' || !followers.includes(node)),
        `the role that ${node} reports; 'no-leader' if it has no leader or no quorum`,
        followers.includes(node) ? { leader: [] } : undefined,
      ),
    ),
  ];
}

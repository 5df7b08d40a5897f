import { getSoftwareName } from '../../../model/topology/container/container-software.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { SignalSpec } from '../observer.ts';
import { createSignalBuilder } from '../signal-builder.ts';
import { instancePath } from '../signal-path.ts';

/** The role that a server reports. 'down' means that it is not running or not accepting clients. */
const SERVER_ROLES = ['primary', 'replica', 'down'] as const;
export type ServerRole = (typeof SERVER_ROLES)[number];

export function listReplicationSignals(
  id: string,
  pollNs: number,
  servers: readonly string[],
  topology: Topology,
): readonly SignalSpec[] {
  const polledSignal = createSignalBuilder(pollNs);
  return [
    polledSignal.count(
      `${id}.primaries`,
      'servers',
      'number of servers with the primary role, plus writable replicas; more than 1 means split brain. A primary counts even if it rejects writes, so test writes with a `ledger` or `command` probe',
    ),
    polledSignal.state(
      `${id}.primary`,
      [...servers, 'none'],
      "the primary on the latest timeline; 'none' if no server has the primary role",
    ),
    polledSignal.boolean(
      `${id}.in-sync`,
      'exactly one server has the primary role, and the other servers have all the data that it had one poll interval earlier',
    ),
    polledSignal.count(
      `${id}.diverged`,
      'servers',
      'number of servers with writes that the primary does not have and will never receive',
    ),
    ...servers.flatMap((node) => [
      polledSignal.state(instancePath(`${id}.role`, node), SERVER_ROLES, `the role that ${node} reports`),
      polledSignal.duration(
        instancePath(`${id}.lag`, node),
        `replication lag of ${node}: the age of the oldest data on the primary that its readers cannot see yet`,
      ),
      polledSignal.count(
        instancePath(`${id}.behind`, node),
        'bytes',
        `amount of data that the primary has written and ${node} does not have yet`,
      ),
      polledSignal.count(
        instancePath(`${id}.parted`, node),
        'bytes',
        `amount of data that ${node} has written since its history diverged from the primary`,
      ),
    ]),
    ...servers
      .filter((node) => hasNumberedTimelines(node, topology))
      .map((node) =>
        polledSignal.count(
          instancePath(`${id}.timeline`, node),
          'timelines',
          `the timeline that ${node} writes or follows; each promotion starts a new timeline`,
        ),
      ),
  ];
}

/**
 * Returns whether a node has a `timeline` signal. PostgreSQL numbers its timelines, but Redis has only opaque
 * replication IDs.
 */
function hasNumberedTimelines(name: string, { nodes }: Topology): boolean {
  return !nodes.some((node) => node.name === name && getSoftwareName(node) === 'redis');
}

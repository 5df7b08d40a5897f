import { splitAndTrim } from '../../../base/text/split-and-trim.ts';
import type { TopologyNode } from '../../topology/topology.ts';
import { startBeforeFirstClient } from '../first-client-line.ts';
import type { BoundFileReader, EnvironmentProblem, ImageDefinition, ImageStartPlan } from '../service.ts';

const PEER_PORT = 2380;
const CLIENT_PORT = 2379;
const CLUSTER_VARIABLE = 'ETCD_INITIAL_CLUSTER';

/** A member of an etcd cluster. Every etcd option has an environment variable, such as ETCD_HEARTBEAT_INTERVAL. */
export const etcdImage: ImageDefinition = {
  name: 'etcd',
  about: 'an etcd cluster member, named after the node',
  replaces: ['coreos/etcd', 'etcd-development/etcd', 'bitnami/etcd'],
  isolation: 'pid',
  footprint: { memoryMb: 40, processes: 3 },
  packages: ['etcd-client', 'etcd-server'],
  mainPackage: 'etcd-server',
  hasOwnLockFile: true,
  programs: ['/usr/bin/etcd', '/usr/bin/etcdctl'],
  privateDirectories: [{ path: '/var/lib/etcd', mode: 0o700, survivesPowerLoss: true }],
  environment: {
    [CLUSTER_VARIABLE]:
      'the cluster members, such as n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380 (default: only this node)',
    'ETCD_<option>': 'any etcd option, such as ETCD_HEARTBEAT_INTERVAL or ETCD_ELECTION_TIMEOUT (both in ms)',
  },
  sysctls: {},
  validate: validateCluster,
  start: (node, _links, files) => startEtcd(node, files),
};

interface EtcdImageMember {
  readonly name: string;
  readonly url: string;
}

function parseMembers({ env }: TopologyNode): readonly EtcdImageMember[] {
  return splitAndTrim(env[CLUSTER_VARIABLE], ',').map((entry) => {
    const [name = '', ...url] = entry.split('=');
    return { name, url: url.join('=') };
  });
}

function memberName({ env, name }: TopologyNode): string {
  return env['ETCD_NAME'] ?? name;
}

function validateCluster(node: TopologyNode): readonly EnvironmentProblem[] {
  if (node.env[CLUSTER_VARIABLE] === undefined) return [];
  const members = parseMembers(node);
  const invalid = members.find(({ url }) => !isPeerUrl(url));
  if (invalid !== undefined) {
    const message = `'${invalid.name}${invalid.url === '' ? '' : `=${invalid.url}`}' is not a valid cluster member`;
    return [{ variable: CLUSTER_VARIABLE, message, expected: 'name=http://address:2380' }];
  }
  const nodeMemberName = memberName(node);
  if (members.some(({ name }) => name === nodeMemberName)) return [];
  const message = `${CLUSTER_VARIABLE} has no member '${nodeMemberName}'`;
  return [{ variable: CLUSTER_VARIABLE, message, expected: members.map(({ name }) => name).join(', ') }];
}

function isPeerUrl(text: string): boolean {
  return /^https?:\/\/[^/]+:\d+\/?$/.test(text) && URL.canParse(text);
}

/**
 * Returns the start plan. etcd reads the node's environment directly, so the plan only adds defaults for unset
 * variables.
 */
function startEtcd(node: TopologyNode, files: BoundFileReader): ImageStartPlan {
  const member = parseMembers(node).find(({ name }) => name === memberName(node));
  const host = member === undefined ? 'localhost' : new URL(member.url).hostname;
  const env: Readonly<Record<string, string>> = {
    ETCD_NAME: node.name,
    ETCD_DATA_DIR: '/var/lib/etcd/data',
    ETCD_LISTEN_CLIENT_URLS: `http://0.0.0.0:${CLIENT_PORT}`,
    ETCD_ADVERTISE_CLIENT_URLS: `http://${host}:${CLIENT_PORT}`,
    ...(member !== undefined && {
      ETCD_LISTEN_PEER_URLS: `http://0.0.0.0:${PEER_PORT}`,
      ETCD_INITIAL_ADVERTISE_PEER_URLS: member.url,
    }),
  };
  const missing = Object.entries(env).filter(([name]) => node.env[name] === undefined);
  return {
    files: {},
    setUp: [],
    services: [
      {
        name: 'etcd',
        argv: ['/usr/bin/etcd'],
        env: Object.fromEntries(missing),
        // etcd logs this for an option that is invalid or belongs to another etcd version.
        warningPatterns: { stamp: /^.*?(?=unrecognized env)/, messages: [[/./, 'other-lab']] },
        readyPath: null,
        // Only check that the port is open. Requests need a leader, which a single member may never get.
        readyPort: parsePort(node.env['ETCD_LISTEN_CLIENT_URLS']) ?? CLIENT_PORT,
        // Start after the `exec` lines have assigned the node's address, because etcd contacts its peers immediately.
        afterExec: true,
        ...startBeforeFirstClient(node, files, /^etcdctl$/),
      },
    ],
    configure: [],
  };
}

function parsePort(urls: string | undefined): number | undefined {
  const port = /:(\d+)\/?$/.exec(urls?.split(',')[0] ?? '')?.[1];
  return port === undefined ? undefined : Number(port);
}

import { groupBy } from '../../collections/group-by.ts';
import { unique } from '../../collections/lists.ts';
import type { DatabaseName } from '../../database/registry.ts';
import { listCommandWords, recognizeStore, type StoreSoftware } from '../../lab/container-software.ts';
import type { Topology, TopologyNode } from '../../lab/topology.ts';
import { createBoundFileReader } from '../../runner/bound/bound-files.ts';

/** The servers of one kind of database in a lab, with the settings of a ledger for them. */
export interface FoundStore {
  readonly store: DatabaseName;
  readonly members: readonly string[];
  readonly client: string | undefined;
  readonly port: number | undefined;
  /** What the user must check or change before the ledger works. Empty if it works as it is. */
  readonly doubts: readonly string[];
}

interface StoreRules {
  readonly defaultPort: number;
  /** These patterns are matched against `describeServer`. */
  readonly port: RegExp;
  readonly needsLogin: (server: string) => boolean;
  readonly loginAdvice: string;
  readonly isOneCluster: (servers: readonly string[]) => boolean;
}

const REDIS_CLUSTER = /cluster-enabled yes/u;

const RULES: Readonly<Record<Exclude<StoreSoftware, 'sentinel'>, StoreRules>> = {
  redis: {
    defaultPort: 6379,
    port: /(?:--|^ *)port (\d+)|^REDIS_PORT_NUMBER=(\d+)/mu,
    needsLogin: (server) => /requirepass|aclfile|tls-port|(?:--|^)user default|^REDIS_PASSWORD\w*=./mu.test(server),
    loginAdvice: 'without a password or TLS',
    isOneCluster: (servers) =>
      servers.every((server) => REDIS_CLUSTER.test(server)) ||
      servers.filter((server) => !/(?:replica|slave)of |^REDIS_MASTER_HOST=/mu.test(server)).length === 1,
  },
  postgres: {
    defaultPort: 5432,
    port: /(?:-p |\bport ?= ?|^PGPORT=)(\d+)/mu,
    needsLogin: (server) =>
      !/^POSTGRES_HOST_AUTH_METHOD=trust$/mu.test(server) || /^POSTGRES_USER\w*=(?!postgres$)|hba_file/mu.test(server),
    loginAdvice: 'as postgres without a password (POSTGRES_HOST_AUTH_METHOD=trust)',
    isOneCluster: (servers) => servers.length === 1,
  },
  etcd: {
    defaultPort: 2379,
    port: /listen.client.urls[= ]\S*?:(\d+)\b(?![:\]])/iu,
    needsLogin: (server) =>
      !/listen.client.urls[= ]\S*http:\/\/(?!localhost|127\.)|^ALLOW_NONE_AUTHENTICATION=yes/imu.test(server),
    loginAdvice: 'over plain HTTP, without a password',
    isOneCluster: (servers) => {
      const [peers, ...others] = unique(servers.map((server) => /initial.cluster[= ](\S+)/iu.exec(server)?.[1]));
      return servers.length === 1 || (peers !== undefined && others.length === 0);
    },
  },
  mariadb: {
    defaultPort: 3306,
    port: /(?:--port[= ]|^MYSQL_TCP_PORT=)(\d+)/mu,
    needsLogin: (server) =>
      !/^(?:MARIADB|MYSQL)_ALLOW_EMPTY_\w+=./mu.test(server) ||
      /^(?:MARIADB|MYSQL)_\w*ROOT_(?:PASSWORD|HOST)\w*=./mu.test(server.replaceAll('EMPTY_ROOT', '')),
    loginAdvice: 'as root without a password (MYSQL_ALLOW_EMPTY_PASSWORD=1)',
    isOneCluster: (servers) => servers.length === 1,
  },
};

/** Finds the databases that the `ledger` probe supports among the application containers of a lab. */
export function findStores({ nodes, networks = [] }: Topology): readonly FoundStore[] {
  const isAttached = ({ networking }: TopologyNode, name: string): boolean =>
    networking?.attachments.some(({ network }) => network === name) === true;
  return [...groupBy(nodes, recognizeStore)].flatMap(([software, members]) => {
    if (software === undefined || software === 'sentinel') return [];
    const rules = RULES[software];
    const servers = members.map(describeServer);
    const ports = unique(
      servers.map((server) => Number(rules.port.exec(server)?.slice(1).join('') ?? rules.defaultPort)),
    );
    const client = networks.find(({ node }) => members.every((member) => isAttached(member, node)))?.client;
    const doubts = [
      servers.some(rules.needsLogin) && `The built-in client connects ${rules.loginAdvice}. Allow that for the test.`,
      servers.some((server) => server.includes(UNREAD_FILE)) &&
        "Check the port and the login in the server's configuration file.",
      !rules.isOneCluster(servers) && "In 'to', keep only the members of one cluster.",
      ports.length > 1 && "The servers use different ports. In 'to', keep those with the same 'port'.",
      client === undefined && "Set 'from' to a node that reaches all members.",
    ];
    return {
      store: software === 'redis' && REDIS_CLUSTER.test(servers[0]!) ? 'redis-cluster' : software,
      members: members.map(({ name }) => name),
      client,
      port: ports[0] === rules.defaultPort ? undefined : ports[0],
      doubts: doubts.filter((doubt) => doubt !== false),
    };
  });
}

const UNREAD_FILE = '\0';

/** Returns the command, the variables and the configuration files of a server, as lines without comments. */
function describeServer(node: TopologyNode): string {
  const words = listCommandWords(node);
  const files = words.flatMap((word) => /[^=]+\.(?:conf|cnf|ya?ml)$/u.exec(word) ?? []);
  const read = createBoundFileReader(node);
  return [
    words.join(' '),
    ...Object.entries(node.env).map((variable) => variable.join('=')),
    ...files
      .filter((file) => !/^nodes\b/u.test(file))
      .map((file) => read(file)?.replaceAll(/^\s*#.*/gmu, '') ?? UNREAD_FILE),
  ].join('\n');
}

import { getOwn } from '../../../base/collections/maps.ts';
import type { TopologyNode } from '../topology.ts';

export type StoreSoftware = 'redis' | 'sentinel' | 'postgres' | 'etcd' | 'mariadb';

interface ServerSigns {
  readonly store: StoreSoftware;
  /** The last part of the image's repository name. */
  readonly image: RegExp;
  /** A word of the command that starts the server. */
  readonly program: RegExp;
  /** A variable that only a server needs. Clients often have the variables for the login too. */
  readonly variable?: RegExp;
}

const SERVERS: readonly ServerSigns[] = [
  { store: 'sentinel', image: /^(?:redis|valkey)-sentinel$/u, program: /(?:^|\/)(?:redis|valkey)-sentinel$/u },
  {
    store: 'redis',
    image: /^(?:redis|valkey)(?:-cluster|-stack|-stack-server)?$/u,
    program: /(?:^|\/)(?:redis|valkey)-server$/u,
    variable: /^(?:REDIS|VALKEY)_REPLICATION_MODE$/u,
  },
  {
    store: 'postgres',
    image: /^(?:postgres|postgresql(?:-repmgr)?|postgis|pgvector|timescaledb(?:-ha)?|citus|patroni|spilo(?:-\d+)?)$/u,
    program: /(?:^|\/)(?:postgres|patroni)$/u,
    variable: /^(?:PATRONI_NAME|REPMGR_NODE_NAME|POSTGRESQL_REPLICATION_MODE)$/u,
  },
  {
    store: 'etcd',
    image: /^etcd$/u,
    program: /(?:^|\/)etcd$/u,
    variable: /^ETCD_(?:INITIAL_CLUSTER|LISTEN_PEER_URLS)$/u,
  },
  {
    store: 'mariadb',
    image: /^(?:(?:mariadb|mysql|percona)(?:-galera|-server)?|percona-xtradb-cluster)$/u,
    program: /(?:^|\/)(?:mariadb|mysql)d(?:[_-]safe)?$/u,
    variable: /^(?:MARIADB_GALERA_CLUSTER_ADDRESS|(?:MARIADB|MYSQL)_REPLICATION_MODE)$/u,
  },
];

/**
 * Returns the words of an application container's entrypoint and command, including those of a script for `sh -c`. A
 * word that is one of the container's variables is replaced by its value.
 */
export function listCommandWords({ process, env }: TopologyNode): readonly string[] {
  const argv = [...(process?.entrypoint ?? []), ...(process?.command ?? [])];
  return argv
    .flatMap((argument) => argument.match(/[^\s"';&|]+/gu) ?? [])
    .map((word) => getOwn(env, /^\$\{?(\w+)\}?$/u.exec(word)?.[1] ?? '') ?? word);
}

/** Returns the administrator's login that the first of these application containers sets for its database. */
export function findStoreLogin(nodes: readonly TopologyNode[]): StoreLogin | undefined {
  return nodes.map(readLogin).find((login) => (login.user ?? login.password) !== undefined);
}

/** Replaces the default user of a database, which has no password. */
export interface StoreLogin {
  readonly user?: string | undefined;
  readonly password?: string | undefined;
}

function readLogin(node: TopologyNode): StoreLogin {
  if (node.process === undefined) return {};
  const { env } = node;
  const { command = [] } = node.process;
  const argv = [command, listCommandWords(node)].find((words) => words.includes('--requirepass'));
  const password = argv?.[argv.lastIndexOf('--requirepass') + 1];
  // A shell would expand any other word.
  if (password !== undefined && (argv === command || !/[$`]/u.test(password))) return { password };
  // The store is unknown if the image has another name, such as that of a build.
  const store = recognizeStore(node);
  if (store === 'redis' || argv !== undefined) return { password: env['REDIS_PASSWORD'] || undefined };
  const rootPassword = env['MARIADB_ROOT_PASSWORD'] || env['MYSQL_ROOT_PASSWORD'];
  if (store !== 'postgres' && rootPassword) return { password: rootPassword };
  return { user: env['POSTGRES_USER'] || undefined, password: env['POSTGRES_PASSWORD'] || undefined };
}

/**
 * Recognizes the server in an application container by its command, image name or variables. A container that runs
 * only a client from such an image, such as `redis-cli`, has none.
 */
export function recognizeStore(node: TopologyNode): StoreSoftware | undefined {
  if (node.process === undefined || node.process.isOneShot) return undefined;
  const name = /([^/:@]*)(?::[^/@]*)?(?:@.*)?$/u.exec(node.image)?.[1] ?? '';
  const words = listCommandWords(node);
  const programs = listPrograms(node);
  const variables = Object.keys(node.env);
  const likely =
    SERVERS.find(({ image }) => image.test(name)) ??
    SERVERS.find(({ variable }) => variables.some((each) => variable?.test(each)));
  // In any other image, a word such as `postgres` may be a host name, unless it starts a command.
  const named = SERVERS.find(({ store, image, program }) => {
    const isOwnImage = image.test(store === 'sentinel' ? `${name}-sentinel` : name);
    return (isOwnImage ? words : programs).some((word) => program.test(word));
  });
  // The image's entrypoint passes options and a configuration file to its server.
  const runsDefault = words.length === 0 || /^-|\.conf$/u.test(words[0]!) || likely?.store === 'sentinel';
  const store = (named ?? (runsDefault ? likely : undefined))?.store;
  return store === 'redis' && words.includes('--sentinel') ? 'sentinel' : store;
}

/** Lists the first word of a container's command line, or of each command in its script for `sh -c`. */
function listPrograms({ process }: TopologyNode): readonly string[] {
  const line = [...(process?.entrypoint ?? []), ...(process?.command ?? [])].join(' ').replaceAll('\\\n', ' ');
  return line
    .replace(/^\S*sh (?:-\w+ )+/u, '')
    .split(/[;&|\n]/u)
    .flatMap(
      (command) =>
        /^\s*(?:exec +|\S*entrypoint\S* +|(?:gosu|su-exec) +\S+ +|\w+=\S* +)*(\S+)/u.exec(command)?.[1] ?? [],
    );
}

/** Returns the name of the built-in image that runs the same software as the node, or '' if it is unknown. */
export function getSoftwareName(node: TopologyNode): string {
  const store = recognizeStore(node);
  return store === 'sentinel' ? 'redis' : (store ?? node.mappedImage);
}

import { getOwn } from '../../collections/maps.ts';
import type { TopologyNode } from '../topology.ts';

export type StoreSoftware = 'redis' | 'sentinel' | 'postgres' | 'etcd' | 'mariadb';

/** The last part of an image's repository name, and the programs that start its server. */
const SERVERS: readonly (readonly [StoreSoftware, RegExp, RegExp])[] = [
  ['sentinel', /^(?:redis|valkey)$/u, /(?:^|\/)(?:redis|valkey)-sentinel$|^--sentinel$/u],
  ['sentinel', /^(?:redis|valkey)-sentinel$/u, /./u],
  ['redis', /^(?:redis|valkey|redis-cluster)$/u, /(?:^|\/)(?:redis|valkey)-server$/u],
  ['postgres', /^(?:postgres|postgresql|postgis|pgvector|timescaledb)$/u, /(?:^|\/)postgres$/u],
  ['etcd', /^etcd$/u, /(?:^|\/)etcd$/u],
  ['mariadb', /^(?:mariadb|mysql)$/u, /(?:^|\/)(?:mariadb|mysql)d$/u],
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

interface StoreLogin {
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
 * Recognizes the server in an application container by its image name and its command. A container that runs only a
 * client from such an image, such as `redis-cli`, has none.
 */
export function recognizeStore(node: TopologyNode): StoreSoftware | undefined {
  if (node.process === undefined || node.process.isOneShot) return undefined;
  const name = /([^/:@]*)(?::[^/@]*)?(?:@.*)?$/u.exec(node.image)?.[1] ?? '';
  const words = listCommandWords(node);
  const candidates = SERVERS.filter(([, image]) => image.test(name));
  const named = candidates.find(([, , program]) => words.some((word) => program.test(word)));
  // The image's entrypoint passes options and a configuration file to its server.
  const runsDefault = words.length === 0 || /^-|\.conf$/u.test(words[0]!);
  return (named ?? (runsDefault ? candidates.at(-1) : undefined))?.[0];
}

/** Returns the name of the built-in image that runs the same software as the node, or '' if it is unknown. */
export function getSoftwareName(node: TopologyNode): string {
  const store = recognizeStore(node);
  return store === 'sentinel' ? 'redis' : (store ?? node.mappedImage);
}

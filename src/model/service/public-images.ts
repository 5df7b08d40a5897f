/**
 * Describes how the public Docker images of a daemon are configured. chaos uses this to detect settings that have no
 * effect when a built-in image replaces the public image.
 */
export interface PublicImageConventions {
  /**
   * Environment variables that the entrypoints of the public images read. The built-in image ignores them unless its
   * `environment` lists them.
   */
  readonly entrypointVariables?: RegExp;
  /** Settings that can be ignored without changing the lab's behavior, matched against `NAME=value`. */
  readonly harmlessSettings?: RegExp;
  /** Variables that the daemon or its clients read directly, in any image. */
  readonly daemonVariables?: RegExp;
  /** Files that the public images read, but the built-in image does not. */
  readonly unsupportedPaths?: RegExp;
}

/** The conventions by built-in image name. */
export const PUBLIC_IMAGE_CONVENTIONS: Readonly<Record<string, PublicImageConventions>> = {
  redis: {
    entrypointVariables: /^(?:REDIS|SENTINEL)_/,
    harmlessSettings: /^REDIS_(?:REPLICATION_MODE=master|PORT_NUMBER=6379|(?:MASTER_)?PASSWORD=)$/,
    daemonVariables: /^REDISCLI_/,
    unsupportedPaths: /^\/(?:usr\/local\/etc\/redis\/|data\/(?:dump\.rdb|appendonly)|redis-stack\.conf)/,
  },
  mariadb: {
    entrypointVariables: /^(?:MARIADB|MYSQL|GALERA)_/,
    // In the built-in image, root has no password and may connect from any host.
    harmlessSettings:
      /^(?:MARIADB|MYSQL)_(?:ALLOW_EMPTY_(?:ROOT_)?PASSWORD=.*|ROOT_PASSWORD=|ROOT_HOST=%|INITDB_SKIP_TZINFO=.*|AUTO_UPGRADE=.*|PORT_NUMBER=3306)$/,
    daemonVariables: /^MYSQL_(?:PWD|HOST|TCP_PORT|HISTFILE|PS1)$/,
    unsupportedPaths: /^\/etc\/(?:my\.cnf|mysql\/(?!conf\.d\/|node\.cnf$).*\.cnf$)/,
  },
  postgres: {
    entrypointVariables: /^(?:POSTGRES(?:QL)?_|REPMGR_|PGDATA$)/,
    // Every client is trusted, so a client that sends the password is also accepted.
    harmlessSettings:
      /^(?:POSTGRES(?:QL)?_(?:(?:POSTGRES_)?PASSWORD(?:_FILE)?=.*|HOST_AUTH_METHOD=trust|PORT_NUMBER=5432|USERNAME=postgres|DATABASE=postgres)|PGDATA=\/var\/lib\/postgresql\/data\/?)$/,
    daemonVariables: /^PG(?!DATA$)[A-Z]+(?:_TIMEOUT)?$/,
    unsupportedPaths:
      /^\/(?:var\/lib\/postgresql\/.*\/(?:postgresql|pg_hba)\.conf$|usr\/(?:local\/)?share\/postgresql\/.*\.sample$)/,
  },
  etcd: {
    // etcd reports unknown ETCD_ variables, which makes the run inconclusive.
    daemonVariables: /^ETCD(?:CTL)?_/,
    harmlessSettings: /^ALLOW_NONE_AUTHENTICATION=yes$/,
  },
  keepalived: {
    entrypointVariables: /^KEEPALIVED_/,
    unsupportedPaths: /^\/usr\/local\/etc\/keepalived\//,
  },
  nginx: {
    entrypointVariables: /^NGINX_/,
    harmlessSettings: /^(?:NGINX_ENTRYPOINT_QUIET_LOGS|PUID|PGID)=/,
    unsupportedPaths: /^\/(?:etc\/nginx\/templates|config\/(?:nginx|www))\//,
  },
  haproxy: { entrypointVariables: /^HAPROXY_/ },
  frr: { unsupportedPaths: /^\/usr\/lib\/frr\/docker-start$/ },
};

/** The working or data directory of a public image, by repository. The built-in image does not use that directory. */
export const PUBLIC_IMAGE_DATA_DIRECTORIES: ReadonlyMap<string, string> = new Map([
  ['redis', '/data'],
  ['bitnami/nginx', '/app'],
]);

/** General-purpose environment variables. They work in every image, because every process of a node receives them. */
export const GENERAL_VARIABLES: RegExp =
  /^(?:TZ|LANG|LANGUAGE|LC_\w+|TERM|PATH|HOME|PS1|PAGER|VTYSH_PAGER|EDITOR|DEBIAN_FRONTEND|PYTHON\w+|CLAB_\w+|(?:https?|no|all)_proxy|(?:HTTPS?|NO|ALL)_PROXY)$/;

/** Settings that make no difference in any image, matched against `NAME=value`. */
export const HARMLESS_SETTINGS: RegExp = /^(?:ALLOW_EMPTY_PASSWORD=(?:yes|true|1)$|BITNAMI_DEBUG=)/;

/** Entrypoints look for scripts and configuration in these directories. */
export const ENTRYPOINT_DIRECTORIES: RegExp =
  /^\/(?:docker-entrypoint[^/]*\.d|opt\/bitnami|bitnami|container|custom-(?:cont-init|services)\.d|etc\/(?:cont-init|services)\.d)\//;

/** A file that is bound here replaces the entrypoint of many images. */
export const ENTRYPOINT_SCRIPT: RegExp = /^\/(?:usr\/local\/bin\/|docker\/)?(?:docker-)?entrypoint\.sh$/;

/** Docker's official images that have the name of a built-in image. */
export const OFFICIAL_IMAGES_WITH_BUILT_IN_NAME: readonly string[] = [
  'haproxy',
  'mariadb',
  'nginx',
  'postgres',
  'redis',
];

/**
 * Public images whose entrypoint variables are all known: they are listed in `PUBLIC_IMAGE_CONVENTIONS` or in the
 * built-in image's `environment`. For any other image, chaos must assume that every variable matters.
 */
export const IMAGES_WITH_KNOWN_ENTRYPOINT: readonly string[] = [
  ...OFFICIAL_IMAGES_WITH_BUILT_IN_NAME,
  ...['alpine', 'busybox', 'debian', 'ubuntu', 'fedora', 'centos', 'almalinux', 'rockylinux'],
  ...['archlinux', 'python', 'bash', 'mysql', 'nicolaka/netshoot', 'curlimages/curl'],
  ...['networkstatic/iperf3', 'mlabbe/iperf3', 'nginxinc/nginx-unprivileged'],
  ...['frrouting/frr', 'frrouting/frr-debian', 'coreos/etcd', 'etcd-development/etcd'],
  ...['wbitt', 'praqma', 'srl-labs', 'hellt'].map((owner) => `${owner}/network-multitool`),
];

/** A daemon that a public image starts by default and the built-in image does not. */
interface DefaultDaemon {
  readonly repositoryPattern: RegExp;
  readonly name: string;
  /** The built-in image starts the daemon if this variable is set. */
  readonly enablingVariable?: string;
}

export const DEFAULT_DAEMONS: readonly DefaultDaemon[] = [
  {
    repositoryPattern: /(?:^|\/)redis-sentinel$/,
    name: 'a sentinel',
    enablingVariable: 'SENTINEL_WATCHES',
  },
  { repositoryPattern: /^mlabbe\/iperf3$/, name: 'an iperf3 server' },
  { repositoryPattern: /^netlab\/dnsmasq$/, name: 'dnsmasq' },
];

/** Wrappers that only pass control to the rest of the command. */
const WRAPPER_PATTERN = /^(?:\S*\/)?(?:tini(?: --)?|dumb-init(?: --)?|(?:docker-)?entrypoint\.sh) /;

/** The default commands of public images, by built-in image. */
const DEFAULT_COMMANDS: Readonly<Record<string, RegExp>> = {
  frr: /^\/usr\/lib\/frr\/docker-start$/,
  etcd: /^(?:\S*\/)?etcd$/,
  redis: /^(?:\S*\/)?redis-server$/,
  postgres: /^(?:\S*\/)?postgres$/,
  mariadb: /^(?:\S*\/)?(?:mariadbd|mysqld)$/,
  nginx: /^(?:\S*\/)?nginx -g daemon off;$/,
  multitool: /^(?:\S*\/)?nginx -g daemon off;$/,
  haproxy: /^(?:\S*\/)?haproxy -f \/usr\/local\/etc\/haproxy\/haproxy\.cfg$/,
  keepalived: /^(?:\/container\/tool\/run(?: --copy-service)?|--copy-service)$/,
};

/** Checks whether a command only starts the image's daemon in the default way, without extra options. */
export function isDefaultCommand(builtIn: string, command: readonly string[]): boolean {
  const text = command.join(' ').replace(WRAPPER_PATTERN, '');
  if (/^\/opt\/bitnami\/scripts\/[\w-]+\/run\.sh$/.test(text)) return true;
  return DEFAULT_COMMANDS[builtIn]?.test(text) ?? false;
}

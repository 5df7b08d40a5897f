import { posix } from 'node:path';
import { isIpAddress } from '../../../base/net/ip-prefix.ts';
import { listSectionKeys } from '../key-table.ts';
import * as is from './rules.ts';
import { expandCommand, expandHosts, expandMount, expandPort } from './short-syntax.ts';
import { derive, get, getText, itemsOf, mapChildren, withEntries, type Value } from './value.ts';

const { boolean, duration, fields, integer, kept, list, string, strings, then } = is;
const count = is.integerFrom(0);
const variables = is.dictionary(true);
const labels = is.dictionary(false);
const driverOptions = is.map(is.stringOrNumber);
const words: is.Rule = (value, scope, key) =>
  Array.isArray(value.data)
    ? mapChildren(value, (item) => string(item, scope, `an item of ${key}`))
    : is.rejectType(value, key, 'a string or a list of strings');
const command = is.marked(then(expandCommand, is.nullable(words)), { merge: 'replace', omitIfEmpty: false });

const localFile: is.Rule = (value, scope, key) =>
  /^(?:[a-z]+:\/\/|git@|github\.com\/)/u.test(getText(value))
    ? is.reject(value, { message: 'remote Compose files are not supported', hint: 'download it, and use its path' })
    : is.path(value, scope, key);

const envFile = fields({ path: is.path, required: boolean, format: is.oneOf('raw') });
const envFiles = is.oneOrMany(
  list(is.shortFor('path', is.requiring(['path'], envFile)), (file) => getText(file, 'path')),
);

const fileMode = is.scalar('an octal file mode, such as 0440', (data) => {
  const digits = typeof data === 'bigint' ? data.toString(8) : typeof data === 'string' ? data : '';
  return /^[0-7]+$/u.test(digits) ? `0${parseInt(digits, 8).toString(8)}` : undefined;
});

function fileMounts(directory: string): is.Rule {
  const mount = fields({ source: string, target: string, uid: string, gid: string, mode: fileMode });
  const identify = (item: Value): string => getText(item, 'target') || `${directory}/${getText(item, 'source')}`;
  return list(is.shortFor('source', is.requiring(['source'], mount)), identify);
}

const build = fields(
  {
    context: (value, scope, key) =>
      /:\/\/|^(?:service:|git@|github\.com\/|$)/u.test(getText(value))
        ? string(value, scope, key)
        : is.path(value, scope, key),
    dockerfile: string,
    dockerfile_inline: string,
    args: variables,
    target: string,
    tags: strings,
    secrets: fileMounts('/run/secrets'),
  },
  listSectionKeys('services.build'),
);

/** -1 is unlimited. */
const memoryLimit: is.Rule = (value, scope, key) =>
  (value.data === -1n || value.data === '-1' ? integer : is.size)(value, scope, key);

const hook = fields({ command, user: string, privileged: boolean, working_dir: string, environment: variables });

const deploy = fields(
  {
    replicas: kept(count),
    restart_policy: fields({ condition: string, max_attempts: kept(count), delay: duration, window: duration }),
    resources: fields(
      { limits: fields({ memory: memoryLimit }, listSectionKeys('services.deploy.resources.limits')) },
      listSectionKeys('services.deploy.resources'),
    ),
  },
  listSectionKeys('services.deploy'),
);

const healthcheck = fields({
  test: is.marked(
    is.shortOr((test) => [derive(test, 'CMD-SHELL'), test], words),
    { merge: 'replace' },
  ),
  interval: kept(duration),
  timeout: kept(duration),
  retries: kept(count),
  start_period: kept(duration),
  start_interval: kept(duration),
  disable: boolean,
});

const dependencies = is.listOr(
  (item) => [getText(item), withEntries(item, { condition: 'service_started', required: true }).data],
  is.named(
    fields({
      condition: is.oneOf('service_started', 'service_healthy', 'service_completed_successfully'),
      required: kept(boolean),
      restart: boolean,
    }),
  ),
);

const attachment = fields(
  {
    aliases: strings,
    ipv4_address: string,
    ipv6_address: string,
    mac_address: string,
    interface_name: string,
    priority: integer,
    gw_priority: integer,
  },
  listSectionKeys('services.networks'),
);

const mountFields = fields(
  {
    type: is.oneOf('bind', 'volume', 'tmpfs', 'cluster', 'npipe', 'image'),
    source: string,
    target: is.scalar('a path', (data) =>
      typeof data === 'string' ? posix.normalize(data).replace(/(?<=.)\/$/u, '') : undefined,
    ),
    read_only: boolean,
    bind: kept(fields({ create_host_path: kept(boolean) }, listSectionKeys('services.volumes.bind'))),
    volume: kept(fields({ nocopy: boolean, subpath: string }, listSectionKeys('services.volumes.volume'))),
    tmpfs: kept(fields({ size: is.size, mode: count })),
  },
  listSectionKeys('services.volumes'),
);

const mount = then(then(expandMount, is.requiring(['type', 'target'], mountFields)), (value, scope) => {
  const [source, bind] = [get(value, 'source'), get(value, 'bind')];
  if (getText(value, 'type') !== 'bind') return value;
  if (source === undefined) return is.reject(value, { message: "a bind mount needs the key 'source'" });
  const createsSource = bind && (get(bind, 'create_host_path') ?? true);
  return withEntries(value, {
    source: is.path(source, scope, 'source'),
    bind: bind && withEntries(bind, { create_host_path: createsSource }),
  });
});

const portFields = fields(
  {
    target: kept(is.integerFrom(0, 65_535)),
    // Compose does not recognize 80 and "80" as the same port when it merges.
    published: (value, scope, key) => ({ ...is.stringOrNumber(value, scope, key), id: typeof value.data }),
    host_ip: is.scalar('an IP address', (data) => (typeof data === 'string' && isIpAddress(data) ? data : undefined)),
    protocol: string,
  },
  listSectionKeys('services.ports'),
);

const ports = list(
  (value, scope, key) =>
    (value.data instanceof Map ? is.requiring(['target'], portFields) : expandPort)(value, scope, key),
  (port) =>
    [
      getText(port, 'host_ip') || '0.0.0.0',
      getText(port, 'published'),
      get(port, 'published')?.id === 'bigint',
      Number(get(port, 'target')?.data),
      getText(port, 'protocol') || 'tcp',
    ].join(),
);

const limits = fields({ soft: kept(integer), hard: kept(integer) });

const service = fields(
  {
    extends: is.shortFor('service', is.requiring(['service'], fields({ service: string, file: localFile }))),
    profiles: strings,
    image: string,
    build: is.shortFor('context', build),
    pull_policy: then(
      is.matching(
        /^(?:always|never|build|if_not_present|missing|refresh|daily|weekly|every_(?:\d+[wdhms])+)$/u,
        'always, never, missing, build, daily, weekly or every_DURATION',
      ),
      (value) => (value.data === 'if_not_present' ? { ...value, data: 'missing' } : value),
    ),
    platform: string,
    container_name: is.matching(/[a-z\d][\w.-]/iu, 'a string with at least two letters or digits'),
    hostname: string,
    domainname: string,
    labels,
    label_file: envFiles,
    scale: kept(count),
    deploy: is.nullable(deploy),
    attach: kept(boolean),

    command,
    entrypoint: command,
    environment: variables,
    env_file: envFiles,
    user: string,
    group_add: is.distinct(list(is.stringOrNumber, getText)),
    working_dir: string,
    init: kept(boolean),
    tty: boolean,
    stdin_open: boolean,
    privileged: boolean,
    cap_add: strings,
    cap_drop: strings,
    sysctls: labels,
    ulimits: is.map((value, scope, key) => (value.data instanceof Map ? limits : integer)(value, scope, key)),
    mem_limit: memoryLimit,
    post_start: list(is.requiring(['command'], hook)),
    restart: string,
    stop_signal: string,
    stop_grace_period: kept(duration),
    depends_on: is.distinct(dependencies),
    healthcheck,

    volumes: list(mount, (item) => getText(item, 'target')),
    volumes_from: is.distinct(strings),
    tmpfs: is.oneOrMany(strings),
    shm_size: is.size,
    read_only: boolean,
    secrets: fileMounts('/run/secrets'),
    configs: fileMounts(''),

    network_mode: string,
    networks: is.distinct(is.listOr((item) => [getText(item), null], is.named(is.nullable(attachment)))),
    mac_address: string,
    links: strings,
    dns: then(is.oneOrMany(strings), (value) => ({ ...value, data: itemsOf(value).filter(({ data }) => data !== '') })),
    dns_search: is.oneOrMany(strings),
    dns_opt: strings,
    extra_hosts: is.distinct(expandHosts),
    ports,
  },
  listSectionKeys('services'),
);

/** A network, volume, secret or config. `external: {name: NAME}` is the old way to name an external resource. */
function resource(rules: Readonly<Record<string, is.Rule>>, knownKeys: readonly string[]): is.Rule {
  const rule = fields({ name: string, external: boolean, ...rules }, knownKeys);
  return (value, scope, key) => {
    if (!(get(value, 'external')?.data instanceof Map)) return rule(value, scope, key);
    const [name, oldName = name] = [get(value, 'name'), get(value, 'external', 'name')];
    if (name !== undefined && name.data !== oldName?.data) {
      return is.reject(value, { message: 'name and external.name differ', hint: 'use only name' }, name.position);
    }
    return rule(withEntries(value, { external: true, name: oldName }), scope, key);
  };
}

const pool = fields({ subnet: string, gateway: string, ip_range: string, aux_addresses: is.map(string) });
const pools = then(list(pool), (value) => ({
  ...mapChildren(value, (item) => ({ ...item, id: getText(item, 'subnet') })),
  merge: 'select',
}));

const network = resource(
  {
    driver: string,
    driver_opts: driverOptions,
    internal: boolean,
    attachable: boolean,
    enable_ipv4: kept(boolean),
    enable_ipv6: kept(boolean),
    ipam: fields({ config: pools }, listSectionKeys('networks.ipam')),
  },
  listSectionKeys('networks'),
);

/** A file cannot set the content of a secret. The loader adds it from the environment. */
const secretKeys = listSectionKeys('secrets').filter((key) => key !== 'content');

const include = fields({ path: is.oneOrMany(list(localFile)), env_file: envFiles, project_directory: is.path });

/** Checks one document, and converts it to the long syntax with absolute paths. */
export const normalizeDocument = fields(
  {
    version: string,
    name: string,
    include: is.nullable(list(is.shortFor('path', is.requiring(['path'], include)))),
    services: is.named(service),
    networks: is.map(is.nullable(network)),
    volumes: is.named(
      is.nullable(resource({ driver: string, driver_opts: driverOptions }, listSectionKeys('volumes'))),
    ),
    secrets: is.named(resource({ file: is.path, environment: string }, secretKeys)),
    configs: is.named(resource({ file: is.path, environment: string, content: string }, listSectionKeys('configs'))),
  },
  listSectionKeys(''),
);

/** What chaos does with a key of a Compose file. */
export type KeySupport =
  | { readonly type: 'applied' }
  /** The key does not change what the services do in a test. */
  | { readonly type: 'unused' }
  /** `except` lists the values that need no notice or error, because chaos behaves like that anyway. */
  | { readonly type: 'ignored' | 'refused'; readonly reason: string; readonly except: readonly string[] }
  | { readonly type: 'map'; readonly keys: KeyTable }
  /** A list, or a map with names of the user's choice. The table describes each entry. */
  | { readonly type: 'entries'; readonly keys: KeyTable };

export type KeyTable = ReadonlyMap<string, KeySupport>;

const APPLIED = { type: 'applied' } as const;
const UNUSED = { type: 'unused' } as const;

const ignored = (reason: string, ...except: string[]): KeySupport => ({ type: 'ignored', reason, except });
const refused = (reason: string, ...except: string[]): KeySupport => ({ type: 'refused', reason, except });
const map = (...rows: readonly KeyRow[]): KeySupport => ({ type: 'map', keys: createTable(rows) });
const entries = (...rows: readonly KeyRow[]): KeySupport => ({ type: 'entries', keys: createTable(rows) });

/** The keys are separated by spaces. */
type KeyRow = readonly [keys: string, support: KeySupport];

function createTable(rows: readonly KeyRow[]): KeyTable {
  return new Map(rows.flatMap(([keys, support]) => keys.split(' ').map((key) => [key, support] as const)));
}

const CPU_LIMIT = ignored('services have no CPU limit; use the fault cpu-pressure');
const PROCESS_LIMIT = ignored('services have no limit on processes');
const DEVICES = refused('a lab cannot use the devices of the machine');
const OWN_NAMESPACE = 'each service has its own namespaces';
const FILE_MOUNTS = entries(['source target uid gid mode', APPLIED]);

const BUILD = map(
  ['context dockerfile dockerfile_inline args target tags', APPLIED],
  ['labels cache_from cache_to no_cache no_cache_filter pull provenance sbom isolation', UNUSED],
  [
    'additional_contexts entitlements extra_hosts network platforms privileged secrets shm_size ssh ulimits',
    ignored('chaos builds without it; if the build needs it, run docker compose build and remove build'),
  ],
);

const DEPLOY = map(
  ['replicas', APPLIED],
  ['restart_policy', map(['condition max_attempts', APPLIED], ['delay window', UNUSED])],
  [
    'resources',
    map(
      ['limits', map(['cpus', CPU_LIMIT], ['memory', APPLIED], ['pids', PROCESS_LIMIT])],
      ['reservations', map(['cpus memory generic_resources', UNUSED], ['devices', DEVICES])],
    ),
  ],
  ['mode', ignored('as in docker compose up, the service has the number of containers in replicas', 'replicated')],
  ['endpoint_mode labels placement rollback_config update_config', UNUSED],
);

const SERVICE = entries(
  ['image pull_policy platform container_name hostname domainname labels scale profiles', APPLIED],
  ['command entrypoint environment env_file label_file extends user group_add working_dir', APPLIED],
  ['init tty stdin_open privileged cap_add cap_drop sysctls ulimits restart stop_signal stop_grace_period', APPLIED],
  ['volumes_from tmpfs shm_size read_only', APPLIED],
  ['network_mode mac_address links dns dns_search dns_opt extra_hosts expose', APPLIED],
  ['build', BUILD],
  ['deploy', DEPLOY],
  // `restart` concerns only the commands of Compose, and `links` implies it.
  ['depends_on', entries(['condition required restart', APPLIED])],
  ['healthcheck', map(['test interval timeout retries start_period start_interval disable', APPLIED])],
  ['secrets configs', FILE_MOUNTS],
  [
    'volumes',
    entries(
      ['type source target read_only', APPLIED],
      ['consistency', UNUSED],
      [
        'bind',
        map(
          ['create_host_path', APPLIED],
          ['selinux recursive', UNUSED],
          ['propagation', ignored('other services do not see what a service mounts', 'private', 'rprivate')],
        ),
      ],
      ['volume', map(['nocopy subpath', APPLIED], ['labels', UNUSED])],
      ['tmpfs', map(['size mode', APPLIED])],
      ['image', refused('chaos cannot mount an image')],
    ),
  ],
  [
    'networks',
    entries(
      ['aliases ipv4_address ipv6_address mac_address interface_name priority gw_priority', APPLIED],
      ['link_local_ips driver_opts', refused('chaos cannot configure an interface in this way')],
    ),
  ],
  [
    'ports',
    entries(
      ['target published host_ip protocol', APPLIED],
      ['mode', ignored('without Swarm, both modes are the same', 'ingress')],
      ['name app_protocol', UNUSED],
    ),
  ],
  ['annotations attach cgroup_parent develop isolation logging pull_refresh_after', UNUSED],
  ['mem_reservation mem_swappiness oom_kill_disable oom_score_adj', UNUSED],
  ['cpus cpuset cpu_count cpu_percent cpu_shares cpu_quota cpu_period cpu_rt_period cpu_rt_runtime', CPU_LIMIT],
  ['mem_limit', APPLIED],
  ['memswap_limit', ignored('services have no swap limit')],
  ['pids_limit', PROCESS_LIMIT],
  ['blkio_config storage_opt', ignored('disks have no such limits; use the faults disk-slow and disk-full')],
  ['security_opt userns_mode device_cgroup_rules', ignored('services run without these restrictions')],
  ['cgroup', ignored('services have no cgroup namespace')],
  ['external_links', ignored('containers outside the file are not part of the lab, so their names do not resolve')],
  ['pre_stop', ignored('faults stop a service without running these commands')],
  ['post_start', entries(['command user privileged working_dir environment', APPLIED])],
  ['pre_start', refused("move the commands to a service or to 'command'")],
  ['pid uts', refused(OWN_NAMESPACE)],
  ['ipc', refused(OWN_NAMESPACE, 'private', 'shareable')],
  ['devices', refused('a lab cannot use the devices of the machine', '/dev/net/tun', '/dev/ppp')],
  ['gpus', DEVICES],
  ['runtime', refused('chaos runs the services itself', 'runc', 'crun')],
  ['use_api_socket', refused('a service must not control the Docker daemon of the machine', 'false')],
  ['credential_spec', refused('it is for Windows containers')],
  ['models provider', refused('a lab has only containers')],
);

const SWARM = refused('it needs Docker Swarm');
const FILE_OBJECT: readonly KeyRow[] = [
  ['name file environment content external', APPLIED],
  ['labels', UNUSED],
  ['template_driver', SWARM],
];

/** Every key that the loader accepts or adds, as the keys appear in a `ComposeModel`. */
export const COMPOSE_KEYS = createTable([
  ['name version include', APPLIED],
  ['services', SERVICE],
  [
    'networks',
    entries(
      ['name driver driver_opts external internal enable_ipv4 enable_ipv6', APPLIED],
      ['attachable labels', UNUSED],
      [
        'ipam',
        map(
          ['config', entries(['subnet gateway ip_range aux_addresses', APPLIED])],
          ['driver', refused('chaos assigns addresses as the default driver does', 'default')],
          ['options', UNUSED],
        ),
      ],
    ),
  ],
  ['volumes', entries(['name driver driver_opts external', APPLIED], ['labels', UNUSED])],
  ['secrets', entries(...FILE_OBJECT, ['driver driver_opts', SWARM])],
  ['configs', entries(...FILE_OBJECT)],
  ['models', refused('a lab has only containers')],
]);

/** Lists the keys of a section, such as `services.build`. The top level is ''. */
export function listSectionKeys(section: string): readonly string[] {
  let table = COMPOSE_KEYS;
  for (const key of section === '' ? [] : section.split('.')) {
    const support = table.get(key);
    if (support === undefined || !('keys' in support)) throw new Error(`a Compose file has no section '${section}'`);
    table = support.keys;
  }
  return [...table.keys()].sort();
}

/** The sysctls of the IPC and UTS namespaces. */
const NAMESPACED = /^(?:kernel\.(?:msg\w+|sem|shm\w+|hostname|domainname)|fs\.mqueue\.\w+)$/u;
/** The embedded kernel gives each node its own value of these sysctls (kernel patch 0026). */
const PRIVATE_IN_GUEST =
  /\.(?:overcommit_(?:memory|ratio)|max_map_count|swappiness|nr_open|file-max|pipe-max-size|suid_dumpable|core_(?:pattern|uses_pid)|randomize_va_space|max_user_(?:watches|instances)|max_queued_events)$/u;
/** The common `net.*` sysctls that only the first network namespace can change. */
const SHARED_NETWORK_SYSCTL =
  /^net\.(?:core\.(?:[rw]mem_(?:max|default)|netdev_\w+|default_qdisc)|(?:netfilter\.)?nf_conntrack_(?:max|buckets|expect_max)|ipv4\.(?:tcp|udp)_mem|ipv[46]\.neigh\.default\.\w+)$/u;

/** Also accepts paths with slashes, as sysctl(8) does, because interface names can contain dots ('eth1.10'). */
export function sysctlPath(key: string): string {
  return `/proc/sys/${splitName(key).join('/')}`;
}

/** Rejects a path that could leave /proc/sys. */
export function isSysctlName(key: string): boolean {
  return splitName(key).every((part) => !['', '.', '..'].includes(part));
}

export function isNetworkSysctl(key: string): boolean {
  return isSysctlName(key) && splitName(key)[0] === 'net';
}

/** Checks whether all nodes share a sysctl on every kernel. It is only for early notes: the kernel decides in a run. */
export function isSharedSysctl(key: string): boolean {
  const name = splitName(key).join('.');
  return isNetworkSysctl(key)
    ? SHARED_NETWORK_SYSCTL.test(name)
    : !NAMESPACED.test(name) && !PRIVATE_IN_GUEST.test(name);
}

function splitName(key: string): readonly string[] {
  return key.split(key.includes('/') ? '/' : '.');
}

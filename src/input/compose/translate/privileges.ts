import type { ContainerProcess, ResourceLimit } from '../../../model/topology/container/container-process.ts';
import type { ServiceReplica, Translation } from './translation.ts';

/** In the order of their numbers (linux/capability.h). */
const CAPABILITIES = `CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE
  NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT
  SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP
  MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE`.split(/\s+/u);
/** Docker's default set (moby, oci/caps/defaults.go). */
const DEFAULT_CAPABILITIES = `CHOWN DAC_OVERRIDE FOWNER FSETID KILL SETGID SETUID SETPCAP NET_BIND_SERVICE NET_RAW
  SYS_CHROOT MKNOD AUDIT_WRITE SETFCAP`.split(/\s+/u);
/** In the order of their numbers (asm-generic/resource.h). */
const RESOURCES =
  'cpu fsize data stack core rss nproc nofile memlock as locks sigpending msgqueue nice rtprio rttime'.split(' ');
const IPC_SYSCTL = /^(?:kernel\.(?:msg(?:max|mnb|mni)|sem|shm(?:all|max|mni|_rmid_forced))|fs\.mqueue\.\w+)$/u;

export function translateCapabilities(
  { service, path }: ServiceReplica,
  translation: Translation,
): ContainerProcess['capabilities'] {
  const readNames = (key: 'cap_add' | 'cap_drop'): readonly string[] =>
    (service[key] ?? []).map((text, index) => {
      const name = text.toUpperCase().replace(/^CAP_/u, '');
      if (name === 'ALL' || CAPABILITIES.includes(name)) return name;
      const expected = 'ALL or a name from capabilities(7), such as NET_ADMIN';
      translation.refuse([...path, key, index], { message: `unknown capability '${text}'`, expected });
      return name;
    });
  const [added, dropped] = [readNames('cap_add'), readNames('cap_drop')];
  if (service.privileged === true) return undefined;
  const isKept = (name: string): boolean =>
    added.includes('ALL')
      ? !dropped.includes(name)
      : added.includes(name) ||
        (DEFAULT_CAPABILITIES.includes(name) && !dropped.includes(name) && !dropped.includes('ALL'));
  return CAPABILITIES.flatMap((name, number) => (isKept(name) ? [number] : []));
}

export function translateLimits({ service, path }: ServiceReplica, translation: Translation): readonly ResourceLimit[] {
  return Object.entries(service.ulimits ?? {}).map(([name, value]) => {
    const { soft, hard } = typeof value === 'number' ? { soft: value, hard: value } : value;
    const resource = RESOURCES.indexOf(name);
    const at = [...path, 'ulimits', name];
    if (resource < 0) {
      translation.refuse(
        at,
        { message: `unknown ulimit '${name}'`, expected: `one of ${RESOURCES.join(', ')}` },
        'key',
      );
    } else if (hard >= 0 && (soft < 0 || soft > hard)) {
      translation.refuse(at, { message: `the soft limit of '${name}' is above its hard limit` });
    }
    return { name, resource, soft, hard };
  });
}

/** `deploy` overrides `mem_limit`. */
export function translateMemoryLimit({ service, path }: ServiceReplica, translation: Translation): number | undefined {
  const deployed = service.deploy?.resources?.limits?.memory;
  const bytes = deployed ?? service.mem_limit ?? 0;
  if (bytes <= 0) return undefined;
  const keys = deployed === undefined ? ['mem_limit'] : ['deploy', 'resources', 'limits', 'memory'];
  const message = 'not enforced, but programs can read the limit in the embedded kernel; use the fault memory-pressure';
  translation.notify([...path, ...keys], keys.join('.'), message);
  return Math.min(bytes, Number.MAX_SAFE_INTEGER);
}

/** Splits the sysctls by namespace. Docker rejects all others too, because they would change the host. */
export function translateSysctls(
  { service, path }: ServiceReplica,
  translation: Translation,
): Readonly<Record<'net' | 'ipc', Readonly<Record<string, string>>>> {
  const sysctls = { net: {} as Record<string, string>, ipc: {} as Record<string, string> };
  for (const [key, value] of Object.entries(service.sysctls ?? {})) {
    if (/^net[./]/u.test(key)) sysctls.net[key] = value;
    else if (IPC_SYSCTL.test(key)) sysctls.ipc[key] = value;
    else {
      const message = `the sysctl '${key}' cannot be set for one container`;
      const expected = 'net.*, fs.mqueue.*, kernel.msg*, kernel.sem or kernel.shm*';
      translation.refuse([...path, 'sysctls', key], { message, expected }, 'key');
    }
  }
  return sysctls;
}

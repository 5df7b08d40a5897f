import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createNamespaces, type NamespaceFds } from '../../../base/linux/syscall/namespaces.ts';
import { coverWithTmpfs, coverWithOverlay } from '../cover-mounts.ts';

export const OVERLAY_DIRECTORY = '/run/chaos-covers';

/**
 * Creates private mount and network namespaces that containerlab sees as the host. They protect the real host, because
 * containerlab writes to /etc/hosts, /etc/ssh, /run/netns and /tmp. The host side of each veth pair is created there,
 * and later moves to the link namespace. IPv6 is disabled, so that these interfaces send no MLD reports.
 * @param visiblePaths The paths below /run and /tmp that containerlab needs.
 * @param hasPrivateEtc Whether the sandbox already has a private /etc. If not, /etc gets an overlay.
 */
export function createContainerlabHost(visiblePaths: readonly string[], { hasPrivateEtc = false } = {}): NamespaceFds {
  return createNamespaces({ files: true, pid: false }, () => {
    coverWithTmpfs('/run', visiblePaths);
    coverWithTmpfs('/tmp', visiblePaths);
    if (!hasPrivateEtc) {
      mkdirSync(OVERLAY_DIRECTORY);
      coverWithOverlay('/etc', OVERLAY_DIRECTORY);
    }
    const path = '/proc/sys/net/ipv6/conf/default/disable_ipv6';
    if (existsSync(path)) writeFileSync(path, '1');
    return undefined;
  });
}

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createNamespaces, type NamespaceFds } from '../../linux/syscall/namespaces.ts';
import { coverWithTmpfs, coverWithOverlay } from './cover-mounts.ts';

const OVERLAY_DIRECTORY = '/run/chaos-covers';

/**
 * What is "the host" to containerlab: neither the room's namespace nor any node's, and a machine whose files it cannot
 * write. Far ends of links are there for a moment before the room takes them; they must say nothing of themselves (MLD).
 * It writes to /etc/hosts and /etc/ssh, makes links in /run/netns and a directory in /tmp.
 * @param keep what it needs below /run and /tmp
 * @param options `etc`: false where /etc is the sandbox's own already
 */
export function createContainerlabHost(
  keep: readonly string[],
  { etc }: { readonly etc: boolean } = { etc: true },
): NamespaceFds {
  return createNamespaces({ files: true, pid: false }, () => {
    coverWithTmpfs('/run', keep);
    coverWithTmpfs('/tmp', keep);
    if (etc) {
      mkdirSync(OVERLAY_DIRECTORY);
      coverWithOverlay(['/etc'], OVERLAY_DIRECTORY);
    }
    const path = '/proc/sys/net/ipv6/conf/default/disable_ipv6';
    if (existsSync(path)) writeFileSync(path, '1');
    return undefined;
  });
}

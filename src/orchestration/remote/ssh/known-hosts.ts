import { spawnSync } from 'node:child_process';
import type { SshHop } from './hops.ts';

export interface KnownHostKey {
  /** A key type such as 'ssh-ed25519', or a marker: '@revoked' or '@cert-authority'. */
  readonly type: string;
  readonly base64: string;
}

/** Returns the name of the host in known_hosts. */
export function getKnownHostsName(hop: SshHop): string {
  return hop.getConfigValues('hostkeyalias')[0] ?? (hop.port === 22 ? hop.host : `[${hop.host}]:${hop.port}`);
}

/**
 * Returns the host's keys from the known_hosts files. Uses ssh-keygen, which also matches hashed names and patterns.
 */
export function findKnownKeys(hop: SshHop): readonly KnownHostKey[] {
  const files = ['userknownhostsfile', 'globalknownhostsfile']
    .flatMap((keyword) => hop.getConfigValues(keyword))
    // `ssh -G` does not quote spaces in paths, so split only at a space that is followed by a slash.
    .flatMap((list) => list.split(/ (?=\/)/u));
  return files
    .map((file) => spawnSync('ssh-keygen', ['-F', getKnownHostsName(hop), '-f', file], { encoding: 'utf8' }))
    .flatMap(({ status, stdout }) => (status === 0 ? stdout.trim().split('\n') : []))
    .filter((line) => !line.startsWith('#'))
    .map((line) => {
      const [first = '', type = '', base64 = ''] = line.trim().split(/\s+/u);
      return { type: first.startsWith('@') ? first : type, base64 };
    });
}

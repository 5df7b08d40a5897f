import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { SshHop } from './hops.ts';
import { getKnownHostsName } from './known-hosts.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

export function unreachableError(hop: SshHop, reason: string): ChaosError {
  return sshError(
    `cannot reach ${hop.name}: ${reason}`,
    `check that this command works: ${formatSshCommand(hop)} true`,
  );
}

/**
 * Turns the output of `ssh` or the remote shell into an error that says why the command did not start, and how to fix
 * it.
 */
export function diagnoseSshFailure(hops: readonly SshHop[], output: string): ChaosError {
  const lastHop = hops.at(-1)!;
  const findHop = (name: string): SshHop => hops.find((hop) => getKnownHostsName(hop) === name) ?? lastHop;
  const [, unknownHost] = /host key is known for (\S+) and you/u.exec(output) ?? [];
  if (unknownHost !== undefined) {
    const hop = findHop(unknownHost);
    const discardsHostKeys = ['/dev/null', 'none'].includes(hop.getConfigValues('userknownhostsfile')[0] ?? 'none');
    return sshError(
      `the host key of ${hop.name} is unknown: known_hosts has no entry for ${unknownHost}`,
      `${discardsHostKeys ? 'set UserKnownHostsFile to a real file; ' : ''}log in once, and verify the fingerprint with the host's administrator: ${formatSshCommand(hop)}`,
    );
  }
  const [, revokedHost] = /host key for (\S+) (?:was|is marked as) revoked/iu.exec(output) ?? [];
  if (revokedHost !== undefined) {
    return sshError(
      `the host key of ${findHop(revokedHost).name} is revoked`,
      "ask the host's administrator for a new key",
    );
  }
  const [, changedHost] = /host key for (\S+) has changed/iu.exec(output) ?? [];
  if (changedHost !== undefined) {
    const hop = findHop(changedHost);
    const [fingerprint = 'another key'] = /SHA256:[\w+/]+/u.exec(output) ?? [];
    const [, file = 'known_hosts', line = '1'] = /Offending \S+ key in (.+):(\d+)/u.exec(output) ?? [];
    return sshError(
      `the host key of ${hop.name} has changed: the host sent ${fingerprint}, which does not match ${file}:${line}. This may be a man-in-the-middle attack`,
      `only if the host's administrator confirms the new key: ${formatShellCommand(['ssh-keygen', '-R', changedHost, '-f', file])} && ${formatSshCommand(hop)}`,
    );
  }
  const [, login, methods = ''] = /^(\S+): Permission denied \((.*)\)/mu.exec(output) ?? [];
  if (login !== undefined) {
    const hop = hops.findLast(({ user, host }) => login === `${user}@${host}`) ?? lastHop;
    const problem = /password|keyboard/u.test(methods)
      ? 'no key was accepted, and the password was wrong or missing'
      : 'no key was accepted';
    return sshError(
      `cannot log in to ${hop.name} as ${hop.user}: ${problem} (allowed methods: ${methods})`,
      `check the user name. Load your key with ssh-add, or install it with ${formatShellCommand(['ssh-copy-id', ...hop.argv])}`,
    );
  }
  // This machine only connects directly to the first hop.
  const [, reason] = /^ssh: ((?:connect to host|Could not resolve).*)/mu.exec(output) ?? [];
  if (reason !== undefined) return unreachableError(hops[0] ?? lastHop, reason);
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  return unreachableError(lastHop, lines.slice(-4).join('; ') || 'the connection was closed');
}

function sshError(message: string, hint: string): ChaosError {
  return new ChaosError('cannot-run-here', message, { hint });
}

function formatSshCommand({ argv }: SshHop): string {
  return formatShellCommand(['ssh', ...argv]);
}

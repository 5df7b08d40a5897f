import { ChaosError } from '../../errors.ts';
import { commandText } from '../../report/figures.ts';
import type { Hop } from './hops.ts';
import { knownName } from './known-hosts.ts';

export function notReached(hop: Hop, why: string): ChaosError {
  return refusal(
    `cannot reach ${hop.name}: ${why}`,
    `check that this command works: ${sshTo(hop)} true`,
  );
}

/** Why no command was started, from what `ssh` or the shell over there has said; and what to do. */
export function refusalOf(hops: readonly Hop[], said: string): ChaosError {
  const last = hops.at(-1)!;
  const hopOf = (name: string): Hop => hops.find((hop) => knownName(hop) === name) ?? last;
  const [, unknown] = /host key is known for (\S+) and you/u.exec(said) ?? [];
  if (unknown !== undefined) {
    const hop = hopOf(unknown);
    const forgets = ['/dev/null', 'none'].includes(hop.values('userknownhostsfile')[0] ?? 'none');
    return refusal(
      `the host key of ${hop.name} is unknown: known_hosts has no entry for ${unknown}`,
      `${forgets ? 'set UserKnownHostsFile to a real file; ' : ''}log in once, and verify the fingerprint with the host's administrator: ${sshTo(hop)}`,
    );
  }
  const [, revoked] = /host key for (\S+) (?:was|is marked as) revoked/iu.exec(said) ?? [];
  if (revoked !== undefined) {
    return refusal(
      `the host key of ${hopOf(revoked).name} is revoked`,
      "ask the host's administrator for a new key",
    );
  }
  const [, changed] = /host key for (\S+) has changed/iu.exec(said) ?? [];
  if (changed !== undefined) {
    const hop = hopOf(changed);
    const [shown = 'another key'] = /SHA256:[\w+/]+/u.exec(said) ?? [];
    const [, file = 'known_hosts', line = '1'] =
      /Offending \S+ key in (.+):(\d+)/u.exec(said) ?? [];
    return refusal(
      `the host key of ${hop.name} has changed: the host sent ${shown}, which does not match ${file}:${line}. This may be a man-in-the-middle attack`,
      `only if the host's administrator confirms the new key: ${commandText(['ssh-keygen', '-R', changed, '-f', file])} && ${sshTo(hop)}`,
    );
  }
  const [, who, methods = ''] = /^(\S+): Permission denied \((.*)\)/mu.exec(said) ?? [];
  if (who !== undefined) {
    const hop = hops.findLast(({ user, host }) => who === `${user}@${host}`) ?? last;
    const what = /password|keyboard/u.test(methods)
      ? 'no key was accepted, and the password was wrong or missing'
      : 'no key was accepted';
    return refusal(
      `cannot log in to ${hop.name} as ${hop.user}: ${what} (allowed methods: ${methods})`,
      `check the user name. Load your key with ssh-add, or install it with ${commandText(['ssh-copy-id', ...hop.argv])}`,
    );
  }
  // only the first one is connected to from here
  const [, why] = /^ssh: ((?:connect to host|Could not resolve).*)/mu.exec(said) ?? [];
  if (why !== undefined) return notReached(hops[0] ?? last, why);
  const lines = said.split('\n').filter((line) => line.trim() !== '');
  return notReached(last, lines.slice(-4).join('; ') || 'the connection was closed');
}

function refusal(message: string, hint: string): ChaosError {
  return new ChaosError('cannot-run-here', message, { hint });
}

function sshTo({ argv }: Hop): string {
  return commandText(['ssh', ...argv]);
}

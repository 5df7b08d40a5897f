import { ChaosError } from '../../errors.ts';
import { commandText } from '../../report/figures.ts';
import type { Hop } from './hops.ts';
import { knownName } from './known-hosts.ts';

export function notReached(hop: Hop, why: string): ChaosError {
  return refusal(
    `${hop.name} cannot be reached: ${why}`,
    `this has to work first: ${sshTo(hop)} true`,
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
      `the host key of ${hop.name} is unknown: known_hosts has none for ${unknown}`,
      `${forgets ? 'give it a UserKnownHostsFile that keeps keys; ' : ''}log in once, and compare the fingerprint with what its administrator says: ${sshTo(hop)}`,
    );
  }
  const [, revoked] = /host key for (\S+) (?:was|is marked as) revoked/iu.exec(said) ?? [];
  if (revoked !== undefined) {
    return refusal(
      `the host key of ${hopOf(revoked).name} is revoked`,
      'ask its administrator for a new one',
    );
  }
  const [, changed] = /host key for (\S+) has changed/iu.exec(said) ?? [];
  if (changed !== undefined) {
    const hop = hopOf(changed);
    const [shown = 'another'] = /SHA256:[\w+/]+/u.exec(said) ?? [];
    const [, file = 'known_hosts', line = '1'] =
      /Offending \S+ key in (.+):(\d+)/u.exec(said) ?? [];
    return refusal(
      `the host key of ${hop.name} has changed: it shows ${shown}, not that of ${file}:${line}; somebody may be in between`,
      `only if its administrator confirms that one: ${commandText(['ssh-keygen', '-R', changed, '-f', file])} && ${sshTo(hop)}`,
    );
  }
  const [, who, methods = ''] = /^(\S+): Permission denied \((.*)\)/mu.exec(said) ?? [];
  if (who !== undefined) {
    const hop = hops.findLast(({ user, host }) => who === `${user}@${host}`) ?? last;
    const what = /password|keyboard/u.test(methods)
      ? 'a wrong password or none, and no key that it takes'
      : 'no key that it takes';
    return refusal(
      `${hop.name} does not let ${hop.user} in: ${what} (it accepts ${methods})`,
      `see to the name of the user; for your key: ssh-add, or ${commandText(['ssh-copy-id', ...hop.argv])}`,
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

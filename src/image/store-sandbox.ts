import { spawnSync } from 'node:child_process';
import { ChaosError } from '../errors.ts';
import type { Act } from './order.ts';
import type { SeenBy } from './store.ts';

/** Mounts and processes of its own: all of it is gone when it ends. The network is the machine's, for packages. */
const SANDBOX = ['--mount', '--pid', '--fork', '--mount-proc', '--propagation', 'private'];
const AS_ROOT_OF_OWN_USERS = ['--user', '--map-root-user', '--map-auto'];
const DIES_WITH_US = ['--kill-child=KILL', '--'];

/** For a container without privileges, as runners of CI are: what was made is run there. */
export const ELSEWHERE =
  'run chaos images build and chaos images export FILE on another machine, then chaos images import FILE here';

/** They unpack what belongs to several users; the others do with files of one, as plain layers are. */
const NEEDS_USERS: readonly Act['act'][] = ['build', 'packages', 'pull', 'trial'];

function sandbox(): readonly string[] {
  const users = process.getuid?.() === 0 ? [] : AS_ROOT_OF_OWN_USERS;
  return [...users, ...SANDBOX, ...DIES_WITH_US];
}

/** Why this user gets no sandbox here, as unshare(1) says it; undefined: he does. */
export function sandboxRefusal(): string | undefined {
  const { status, stderr } = spawnSync('unshare', [...sandbox(), 'true'], { encoding: 'utf8' });
  return status === 0 ? undefined : (stderr.trim().split('\n')[0] ?? '');
}

/**
 * argv before a command that acts on a store: it makes the command root, with all users of an image. Empty for one
 * whom this machine does not let, where the act can do without.
 * @throws ChaosError 'cannot-run-here' where it cannot
 */
export function storeSandbox(act: Act['act'], seenBy?: SeenBy): readonly string[] {
  const refusal = sandboxRefusal();
  if (refusal === undefined) return ['unshare', ...sandbox()];
  if (process.getuid?.() === 0) {
    // who is root has the users of an image anyway, but packages are installed in mounts
    if (act !== 'build' && act !== 'trial') return [];
    throw new ChaosError('cannot-run-here', `images cannot be built on this machine (${refusal})`, {
      hint: ELSEWHERE,
    });
  }
  if (!NEEDS_USERS.includes(act)) return [];
  throw new ChaosError(
    'cannot-run-here',
    `this user lacks the privileges to build images (${refusal})`,
    {
      hint:
        seenBy === 'host'
          ? 'chaos run --kernel embedded, or give this user subordinate UIDs and GIDs: sudo usermod --add-subuids 100000-165535 --add-subgids 100000-165535 $USER'
          : 'all users can use images that root builds, pulls or imports: sudo env "PATH=$PATH" npx chaos images build',
    },
  );
}

import { spawnSync } from 'node:child_process';
import { ChaosError } from '../errors/chaos-error.ts';
import type { StoreCommand } from './store-command.ts';
import type { ImageKernel } from './store.ts';

/** Mounts and processes of its own: all of it is gone when it ends. The network is the machine's, for packages. */
const NAMESPACE_ARGS = ['--mount', '--pid', '--fork', '--mount-proc', '--propagation', 'private'];
const USER_NAMESPACE_ARGS = ['--user', '--map-root-user', '--map-auto'];
const KILL_CHILD_ARGS = ['--kill-child=KILL', '--'];

/** For a container without privileges, as runners of CI are: what was made is run there. */
export const BUILD_ELSEWHERE_HINT =
  'run chaos images build and chaos images export FILE on another machine, then chaos images import FILE here';

/** They unpack what belongs to several users; the others do with files of one, as plain layers are. */
const MULTI_USER_COMMANDS: readonly StoreCommand['act'][] = ['build', 'packages', 'pull', 'trial'];

function unshareArgs(): readonly string[] {
  const users = process.getuid?.() === 0 ? [] : USER_NAMESPACE_ARGS;
  return [...users, ...NAMESPACE_ARGS, ...KILL_CHILD_ARGS];
}

/** Why this user gets no sandbox here, as unshare(1) says it; undefined: he does. */
export function findStoreSandboxProblem(): string | undefined {
  const { status, stderr } = spawnSync('unshare', [...unshareArgs(), 'true'], { encoding: 'utf8' });
  return status === 0 ? undefined : (stderr.trim().split('\n')[0] ?? '');
}

/**
 * argv before a command that acts on a store: it makes the command root, with all users of an image. Empty for one
 * whom this machine does not let, where the act can do without.
 * @throws ChaosError 'cannot-run-here' where it cannot
 */
export function storeSandboxArgv(
  commandName: StoreCommand['act'],
  kernel?: ImageKernel,
): readonly string[] {
  const problem = findStoreSandboxProblem();
  if (problem === undefined) return ['unshare', ...unshareArgs()];
  if (process.getuid?.() === 0) {
    // who is root has the users of an image anyway, but packages are installed in mounts
    if (commandName !== 'build' && commandName !== 'trial') return [];
    throw new ChaosError('cannot-run-here', `images cannot be built on this machine (${problem})`, {
      hint: BUILD_ELSEWHERE_HINT,
    });
  }
  if (!MULTI_USER_COMMANDS.includes(commandName)) return [];
  throw new ChaosError(
    'cannot-run-here',
    `this user lacks the privileges to build images (${problem})`,
    {
      hint:
        kernel === 'host'
          ? 'chaos run --kernel embedded, or give this user subordinate UIDs and GIDs: sudo usermod --add-subuids 100000-165535 --add-subgids 100000-165535 $USER'
          : 'all users can use images that root builds, pulls or imports: sudo env "PATH=$PATH" npx chaos images build',
    },
  );
}

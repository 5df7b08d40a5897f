// Two repositories that write to one directory of runs would compare each other's results, and remove each other's runs.
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { attempt } from '../../../base/errors/catch-error.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import { shortChecksum } from '../../../base/linux/hash/short-checksum.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { HISTORY_FILE } from './history-file.ts';
import { replaceFile } from '../../../base/linux/fs/replace-file.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

/** Each line has the kind of an ID and its checksum, because the address of a remote can be private. */
const OWNER_FILE = '.repository';

/**
 * Records that a directory of runs belongs to the repository of the working directory.
 * @throws ChaosError 'usage' if its history belongs to another repository
 */
export function claimResults(root: string, cwd: string, environment: Environment): void {
  const checkout = findCheckout(cwd);
  if (checkout === undefined || !existsSync(root)) return;
  const path = join(root, OWNER_FILE);
  const known = readTextOrEmpty(path).split('\n').filter(Boolean);
  // Results that are stored in the checkout belong to it, unless they are mounted there.
  const isInside = realpathSync(root).startsWith(`${checkout}/`) && statSync(root).dev === statSync(checkout).dev;
  if (isInside && known.length > 0) return;
  const own = listRepositoryIds(checkout, environment);
  // Forks have the same first commit, and containers have the same path, so local IDs are the last resort.
  const isHosted = (id: string): boolean => id.startsWith('hosted ');
  const compared = known.some(isHosted) && own.some(isHosted) ? own.filter(isHosted) : own;
  const isOwner = compared.some((id) => known.includes(id));
  if (!isOwner && known.length > 0 && existsSync(join(root, HISTORY_FILE))) {
    throw new ChaosError('usage', `${realpathSync(root)} has the results of another repository`, {
      hint: `give each repository its own directory. If this repository has only moved, run: ${formatShellCommand(['rm', path])}`,
    });
  }
  const ids = unique([...(isOwner ? known : []), ...own]);
  if (ids.join() !== known.join()) attempt(() => replaceFile(path, `${ids.join('\n')}\n`));
}

function findCheckout(cwd: string): string | undefined {
  let path = attempt(() => realpathSync(cwd)) ?? cwd;
  for (; !existsSync(join(path, '.git')); path = dirname(path)) if (dirname(path) === path) return undefined;
  return path;
}

/** One equal ID is enough, so that a repository can be renamed or moved. */
function listRepositoryIds(checkout: string, environment: Environment): readonly string[] {
  const git = (...args: string[]): string => {
    const { status, stdout } = spawnSync('git', ['-C', checkout, ...args], { encoding: 'utf8', timeout: 5000 });
    return status === 0 ? stdout.trim() : '';
  };
  // The SSH and HTTPS addresses of a repository are equal without their scheme and their credentials.
  const remote = git('config', '--get', 'remote.origin.url')
    .replace(/^(?:\w+:\/\/)?(?:[^/]*@)?|(?:\.git)?\/?$/gu, '')
    .replace(':', '/');
  const project = environment['GITHUB_REPOSITORY_ID'] ?? environment['CI_PROJECT_ID'] ?? '';
  const firstCommit = git('rev-list', '--max-parents=0', '--first-parent', 'HEAD');
  return Object.entries({ hosted: [remote, project], local: [checkout, firstCommit] }).flatMap(([kind, ids]) =>
    ids.filter(Boolean).map((id) => `${kind} ${shortChecksum(id)}`),
  );
}

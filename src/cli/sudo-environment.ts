import { join } from 'node:path';
import { getHomeDirectory } from '../base/linux/paths/home-directory.ts';
import type { Environment } from '../base/linux/process/environment.ts';
import { DOWNLOAD_VARIABLES } from '../lab/image/build/build-environment.ts';

/** Gives a command that starts with sudo the user's network settings, because sudo resets the environment and HOME. */
export function keepNetworkSettings(
  argv: readonly string[],
  environment: Environment,
): { readonly argv: readonly string[]; readonly env: Environment } {
  const [program, ...command] = argv;
  if (program !== 'sudo') return { argv, env: environment };
  const env = {
    npm_config_userconfig: environment['NPM_CONFIG_USERCONFIG'] ?? join(getHomeDirectory(), '.npmrc'),
    ...environment,
    // npm expands this to root's home, so it leaves no root-owned files in the user's cache.
    npm_config_cache: '~/.npm',
  };
  // A sudoers rule that allows only apt-get rejects --preserve-env, so apt-get gets no more than it needs.
  const pattern = command[0] === 'apt-get' ? /_proxy$/iu : DOWNLOAD_VARIABLES;
  const names = Object.keys(env).filter((name) => pattern.test(name) && name !== 'NPM_CONFIG_CACHE');
  return { argv: names.length === 0 ? argv : ['sudo', `--preserve-env=${names.join(',')}`, ...command], env };
}

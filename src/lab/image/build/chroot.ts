import { execa } from 'execa';
import { INSTALL_ENVIRONMENT } from './build-environment.ts';

/** Runs a program of the image in `root`, without the user's environment. */
export async function runInChroot(root: string, argv: readonly string[]): Promise<void> {
  await execa('chroot', [root, ...argv], { env: INSTALL_ENVIRONMENT, extendEnv: false, stdin: 'ignore' });
}

import { chownSync, copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { ChaosError, messageOf } from '../errors.ts';
import { runInChroot } from './chroot.ts';
import { runNpm } from './engine-node.ts';
import { mountIn } from './install.ts';
import { mountOverlay } from './overlay.ts';
import type { Place } from './place.ts';

export interface TrialOrder {
  readonly act: 'trial';
}

/** The highest ID that Debian's base system uses. */
const NOBODY = 65534;

const OTHER_DISK = 'put the cache on a local disk: XDG_CACHE_HOME=/DIRECTORY chaos …';

/** Does each kind of operation of an image build once, without downloads. Runs as root of the sandbox. */
export async function buildTrial(place: Place): Promise<void> {
  const at = (...names: string[]): string => join(place.work, ...names);
  await Promise.all([
    ...['apt-get', 'dpkg-deb', 'tar', 'bash'].map((program) => execa(program, ['--version'])),
    runNpm(['--version'], place.work),
    // dpkg refuses to run unless it finds ldconfig.
    runInChroot('/', ['ldconfig', '--version']),
  ]);
  for (const name of ['proc', 'dev', 'run', 'tmp', 'usr/sbin']) {
    mkdirSync(at('lower', name), { recursive: true });
  }
  await step('programs in the cache directory cannot be run', OTHER_DISK, async () => {
    copyFileSync('/bin/true', at('true'));
    await execa(at('true'));
  });
  const idsHint = `an image needs ${String(NOBODY + 2)} subordinate IDs in /etc/subuid and /etc/subgid; or ${OTHER_DISK}`;
  await step("cannot change file ownership to the image's users", idsHint, () => {
    chownSync(at('true'), NOBODY, NOBODY);
  });
  await step('an overlay cannot be mounted in the cache directory', OTHER_DISK, () => {
    mountOverlay(place, place.work, [at('lower')]);
  });
  mkdirSync(at('archives'));
  mountIn(at('merged'), { archives: at('archives') });
}

async function step(failure: string, hint: string, act: () => void | Promise<void>): Promise<void> {
  try {
    await act();
  } catch (error) {
    throw new ChaosError('cannot-run-here', `${failure} (${messageOf(error)})`, { hint });
  }
}

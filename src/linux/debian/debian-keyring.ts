import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ChaosError, errorMessage } from '../../errors/chaos-error.ts';
import { readOrDefault } from '../fs/read-or-default.ts';

/** The keys by which Debian's archive is known, as the package that has them installs them. */
export const DEBIAN_KEYRING = {
  path: '/usr/share/keyrings/debian-archive-keyring.gpg',
  package: 'debian-archive-keyring',
} as const;

/** What to do when Debian signs with a key that is newer than this version of chaos. */
export const NEWER_KEYS_HINT = `upgrade chaos to get Debian's new signing keys, or run: apt-get install --no-install-recommends ${DEBIAN_KEYRING.package}`;

/** The same of the releases that we take packages of; scripts/lock-images.mjs writes it. */
const BUNDLED_KEYRING = fileURLToPath(new URL('debian-archive.gpg', import.meta.url));

/**
 * Makes a directory for Dir::Etc::TrustedParts of apt.conf(5) with every key of Debian's that there is here. Ubuntu does not install
 * the package by itself, or has one that is older than a release of Debian; a machine that is newer than we are may know more.
 */
export function createTrustedKeysDirectory(
  directory: string,
  // eslint-disable-next-line no-restricted-properties -- a setting of the machine, shared by all builds
  environment: NodeJS.ProcessEnv = process.env,
): void {
  mkdirSync(directory, { recursive: true });
  copyFileSync(BUNDLED_KEYRING, join(directory, 'chaos.gpg'));
  readOrDefault(undefined, () => {
    copyFileSync(DEBIAN_KEYRING.path, join(directory, 'machine.gpg'));
  });
  // A private mirror may sign its Release files with its own key. apt tells the format of a keyring by its suffix.
  const extra = environment['CHAOS_DEBIAN_KEYRING'] ?? '';
  if (extra === '') return;
  try {
    copyFileSync(extra, join(directory, extra.endsWith('.asc') ? 'mirror.asc' : 'mirror.gpg'));
  } catch (error) {
    throw new ChaosError('invalid', `cannot read CHAOS_DEBIAN_KEYRING: ${errorMessage(error)}`, {
      hint: 'name a file with OpenPGP public keys (.gpg or .asc)',
    });
  }
}

import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ChaosError, errorMessage } from '../../errors/chaos-error.ts';
import { readOrDefault } from '../fs/read-or-default.ts';

/** The keyring of the Debian archive, and the package that installs it. */
export const DEBIAN_KEYRING = {
  path: '/usr/share/keyrings/debian-archive-keyring.gpg',
  package: 'debian-archive-keyring',
} as const;

/** The hint for an archive that is signed with a key newer than this version of chaos. */
export const NEWER_KEYS_HINT = `upgrade chaos to get Debian's new signing keys, or run: apt-get install --no-install-recommends ${DEBIAN_KEYRING.package}`;

/** The keys of the Debian releases that chaos takes packages from. scripts/lock-images.mjs writes this file. */
const BUNDLED_KEYRING = fileURLToPath(new URL('debian-archive.gpg', import.meta.url));

/**
 * Creates a directory for Dir::Etc::TrustedParts (apt.conf(5)) with all available Debian keys. The bundled keys are
 * needed because Ubuntu's keyring package is not installed by default and can be outdated. The machine's keys are added
 * because they can be newer than chaos.
 */
export function createTrustedKeysDirectory(
  directory: string,
  // oxlint-disable-next-line no-restricted-properties -- a setting of the machine, shared by all builds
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

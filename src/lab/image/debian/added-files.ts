import { existsSync, lstatSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Files that chaos adds to those of a Debian package. Paths are relative to the image's root. The field names are part
 * of each recipe's digest, so renaming one rebuilds all images.
 */
export interface AddedFiles {
  /** Symbolic link targets by path. An existing file is not replaced. */
  readonly links?: Readonly<Record<string, string>>;
  readonly programs?: Readonly<Record<string, string>>;
}

/** BusyBox applets that scripts written for Alpine call, and that no base package provides. */
const BUSYBOX_APPLETS = [
  ...['ash', 'bc', 'dc', 'dos2unix', 'ftpget', 'ftpput', 'httpd', 'ipcalc', 'less', 'telnet', 'tftp'],
  ...['time', 'ts', 'udhcpc', 'udhcpd', 'unix2dos', 'unzip', 'vi', 'xxd'],
];

/**
 * Files that public Docker images have, but that Debian lacks or puts elsewhere. The key is the Debian package with
 * which the files are added.
 */
export const ADDED_FILES: Readonly<Record<string, AddedFiles>> = {
  busybox: {
    links: Object.fromEntries(BUSYBOX_APPLETS.map((name) => [`usr/bin/${name}`, 'busybox'])),
  },
  // The frrouting/frr image runs tini from this path, and labs use the same path to start their own scripts.
  tini: { links: { 'usr/sbin/tini': '../bin/tini' } },
  frr: {
    // Debian 13 has only a systemd unit.
    links: { 'etc/init.d/frr': '/usr/lib/frr/frrinit.sh' },
    programs: {
      'usr/lib/frr/docker-start': `#!/bin/bash
# The daemons that /etc/frr/daemons turns on, watched in the foreground.
. /usr/lib/frr/frrcommon.sh
install --directory --owner frr --group frr /run/frr
exec /usr/lib/frr/watchfrr $(daemon_list)
`,
    },
  },
};

/** Adds the extra files for packages that are installed in `root`. */
export function addPackageFiles(root: string, packages: readonly string[]): void {
  for (const { links = {}, programs = {} } of packages.flatMap((name) => ADDED_FILES[name] ?? [])) {
    for (const [name, target] of Object.entries(links)) {
      if (entryExists(join(root, name))) continue;
      mkdirSync(dirname(join(root, name)), { recursive: true });
      symlinkSync(target, join(root, name));
    }
    for (const [name, text] of Object.entries(programs)) {
      if (!existsSync(join(root, name))) writeFileSync(join(root, name), text, { mode: 0o755 });
    }
  }
}

/** Does not follow symbolic links, because their targets are meaningful only inside the image. */
function entryExists(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}

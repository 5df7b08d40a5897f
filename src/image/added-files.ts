import { existsSync, lstatSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Beside what a Debian package brings: names in the image's root directory. */
export interface AddedFiles {
  /** by name; where there is something of that name already it stays */
  readonly links?: Readonly<Record<string, string>>;
  readonly programs?: Readonly<Record<string, string>>;
}

/** Names that busybox answers to and that no package of the base has: those that scripts written for Alpine call. */
const BUSYBOX_APPLETS = [
  ...[
    'ash',
    'bc',
    'dc',
    'dos2unix',
    'ftpget',
    'ftpput',
    'httpd',
    'ipcalc',
    'less',
    'telnet',
    'tftp',
  ],
  ...['time', 'ts', 'udhcpc', 'udhcpd', 'unix2dos', 'unzip', 'vi', 'xxd'],
];

/** What public images have where Debian has nothing, or has it elsewhere; by the package that does the work. */
export const ADDED_FILES: Readonly<Record<string, AddedFiles>> = {
  busybox: {
    links: Object.fromEntries(BUSYBOX_APPLETS.map((name) => [`usr/bin/${name}`, 'busybox'])),
  },
  // how frrouting/frr starts: labs put a script of their own before it
  tini: { links: { 'usr/sbin/tini': '../bin/tini' } },
  frr: {
    // Debian 13 has it as a unit of systemd alone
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

/** Adds what belongs to these packages, which are installed in `root`. */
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

/** A link counts whatever it leads to: outside of the image that is something else. */
function entryExists(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}

import { existsSync } from 'node:fs';
import { libc } from '../../linux/syscall/libc.ts';
import { MOUNT_FLAG } from '../../linux/syscall/mount.ts';

/** Set for the whole machine, and written to by what was made for a machine or a container of its own. */
const HOST_WIDE_PATHS = [
  ...['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'],
  ...[
    '/sys/devices/system',
    '/sys/firmware',
    '/sys/fs',
    '/sys/kernel',
    '/sys/module',
    '/sys/power',
  ],
];

/** A node has its own. */
const PER_NODE_PATH = '/proc/sys/net';

/**
 * In a node whose root is the machine's: what is the machine's is read-only. It keeps labs from changing it in passing, and
 * does not hold somebody who means to: root may mount it anew.
 */
export function protectHostSettings(): void {
  for (const path of HOST_WIDE_PATHS.filter((each) => existsSync(each))) {
    libc.mount(path, path, null, MOUNT_FLAG.BIND, null);
    if (PER_NODE_PATH.startsWith(`${path}/`))
      libc.mount(PER_NODE_PATH, PER_NODE_PATH, null, MOUNT_FLAG.BIND, null);
    libc.mount('', path, null, MOUNT_FLAG.BIND | MOUNT_FLAG.REMOUNT | MOUNT_FLAG.RDONLY, null);
  }
}

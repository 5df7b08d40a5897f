import { existsSync } from 'node:fs';
import { libc } from '../../linux/syscall/libc.ts';
import { MOUNT_FLAG } from '../../linux/syscall/mount.ts';

/** Host-wide kernel settings, which software written for a dedicated machine or container may write to. */
const HOST_WIDE_PATHS = [
  ...['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'],
  ...['/sys/devices/system', '/sys/firmware', '/sys/fs', '/sys/kernel', '/sys/module', '/sys/power'],
];

/** Each network namespace has a separate copy of these settings. */
const PER_NODE_PATH = '/proc/sys/net';

/**
 * Makes the host-wide kernel settings read-only inside a node. It is needed when the node's root user is the host's
 * real root. It prevents only accidental changes, because root can remount the paths.
 */
export function protectHostSettings(): void {
  for (const path of HOST_WIDE_PATHS.filter((each) => existsSync(each))) {
    libc.mount(path, path, null, MOUNT_FLAG.BIND, null);
    if (PER_NODE_PATH.startsWith(`${path}/`)) libc.mount(PER_NODE_PATH, PER_NODE_PATH, null, MOUNT_FLAG.BIND, null);
    libc.mount('', path, null, MOUNT_FLAG.BIND | MOUNT_FLAG.REMOUNT | MOUNT_FLAG.RDONLY, null);
  }
}

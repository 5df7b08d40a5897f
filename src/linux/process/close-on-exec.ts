import { readdirSync } from 'node:fs';
import { libcUnchecked } from '../syscall/libc.ts';

/** fcntl(2) */
const F_SETFD = 2;
const FD_CLOEXEC = 1;

/** Libraries open files that programs would inherit: from now on none but the standard ones is. */
export function setCloseOnExecForAll(): void {
  for (const fd of readdirSync('/proc/self/fd').map(Number)) {
    // that of the directory itself is closed again
    if (fd > 2) libcUnchecked.fcntl(fd, F_SETFD, FD_CLOEXEC);
  }
}

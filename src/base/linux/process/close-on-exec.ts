import { readdirSync } from 'node:fs';
import { libcUnchecked } from '../syscall/libc.ts';

/** From fcntl(2). */
const F_SETFD = 2;
const FD_CLOEXEC = 1;

/**
 * Sets close-on-exec on all open descriptors except 0, 1 and 2. Libraries open files that child processes would
 * otherwise inherit.
 */
export function setCloseOnExecForAll(): void {
  for (const fd of readdirSync('/proc/self/fd').map(Number)) {
    // The call fails for the descriptor of the listed directory, which is already closed.
    if (fd > 2) libcUnchecked.fcntl(fd, F_SETFD, FD_CLOEXEC);
  }
}

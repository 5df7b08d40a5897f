import { openSync, writeFileSync } from 'node:fs';
import { buildStaticProgram, decodeMachineCode, type MachineCode } from '../../../base/linux/process/static-program.ts';

/**
 * This file builds a node's init process, a static program that needs no shell or library from the image. It:
 * 1. ignores SIGCHLD, so that the kernel reaps orphans,
 * 2. unmounts the old root, which is stacked on the node's root (node-root.ts),
 * 3. mounts /proc for its PID namespace,
 * 4. writes eight bytes to descriptor 1 to signal readiness, and sleeps.
 *
 * A single small program also keeps nodes cheap. A shell script would start three.
 * The addresses in the code are relative. `PROGRAM_DATA` (called DATA in the listing) follows the code.
 */
const CODE: MachineCode = {
  x64: `
    b80d000000 bf11000000 488d356f000000 31d2 41ba08000000 0f05 // rt_sigaction(SIGCHLD, DATA, 0, 8)
    b8a6000000 488d3d84000000 be02000000 0f05 // umount2(".", MNT_DETACH)
    b8a5000000 488d3d67000000 488d355f000000 4889fa 4531d2 4531c0 0f05 // mount("proc", "/proc", "proc", 0, 0)
    b89d000000 bf0f000000 488d3549000000 0f05 // prctl(PR_SET_NAME, "init")
    b801000000 bf01000000 488d3510000000 ba08000000 0f05 // write(1, DATA, 8)
    b822000000 0f05 ebf7 // for (;;) pause()`,
  arm64: `
    c81080d2 200280d2 01040010 020080d2 030180d2 010000d4 // rt_sigaction(SIGCHLD, DATA, 0, 8)
    e80480d2 a0040070 410080d2 010000d4 // umount2(".", MNT_DETACH)
    080580d2 e0030030 c1030010 e20300aa 030080d2 040080d2 010000d4 // mount("proc", "/proc", "proc", 0, 0)
    e81480d2 e00180d2 01030050 010000d4 // prctl(PR_SET_NAME, "init")
    080880d2 200080d2 61010010 020180d2 010000d4 // write(1, DATA, 8)
    280980d2 000080d2 010080d2 020080d2 030080d2 040080d2 010000d4 f9ffff17 // for (;;) ppoll(0, 0, 0, 0, 0)`,
};

/** A `struct sigaction` with SIG_IGN (1) as its handler, followed by the strings. */
const PROGRAM_DATA = Buffer.concat([Buffer.from([1]), Buffer.alloc(31), Buffer.from('/proc\0init\0.\0')]);

let cachedPath: string | undefined;

/** Returns a path for exec(3) that works in any mount namespace, because it refers to an open descriptor. */
export function getInitPath(): string {
  if (cachedPath === undefined) {
    const path = '/run/node-init';
    writeFileSync(path, buildStaticProgram(Buffer.concat([decodeMachineCode(CODE), PROGRAM_DATA])), { mode: 0o755 });
    cachedPath = `/proc/self/fd/${openSync(path, 'r')}`;
  }
  return cachedPath;
}
